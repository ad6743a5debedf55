//! Finds the tokens whose form says what they are: those with a vendor's prefix, JWTs, and the URLs of webhooks.
//!
//! The prefixes are those that vendors publish for secret scanners; they were compared with the rules of Gitleaks. A scanner also
//! demands the exact length, to keep its false positives low. Here a token may be cut off, and a false positive costs little.

use super::random::is_noise;
use super::scan::{Secret, Source, runs};

/// These are rare in names, so that a short rest is enough.
#[rustfmt::skip]
const PREFIXES: &[&str] = &[
    // Code hosts and registries.
    "ghp_", "gho_", "ghu_", "ghs_", "ghr_", "github_pat_", "glpat-", "gldt-", "glrt-", "glptt-", "glcbt-", "glft-", "glffct-",
    "glimt-", "gloas-", "glsoat-", "glagent-", "GR1348941", "ATATT3", "ATCTT3", "ATBB", "sgp_", "dckr_pat_", "dckr_oat_", "pypi-Ag",
    "rubygems_", "CLOJARS_", "AKCp", "cmVmdGtu", "CCIPAT_", "bkua_",
    // Clouds and infrastructure.
    "AIza", "ya29.", "GOCSPX-", "LTAI", "ABSK", "bedrock-api-key-", "dop_v1_", "doo_v1_", "dor_v1_", "HRKU-", "fo1_", "fm1a_", "fm1r_",
    "fm2_", "hvs.", "hvb.", "hvr.", "sha256~", "tskey-", "dp.pt.", "dp.st.", "dp.sa.", "dp.ct.", "pscale_tkn_", "pscale_pw_",
    "pscale_oauth_", "sbp_", "sb_secret_", "AVNS_", "npg_", "nfp_", "pnu_", "ops_eyJ", "AGE-SECRET-KEY-", "tk-us-", "p8e-",
    // Observability.
    "glsa_", "glc_", "sntrys_", "sntryu_", "dt0c01.", "dt0s01.", "NRAK-", "NRII-", "NRIQ-", "NRAA-", "phx_",
    // Payments and shops.
    "sk_live_", "sk_test_", "sk_prod_", "rk_live_", "rk_test_", "rk_prod_", "whsec_", "sq0atp-", "sq0csp-", "shpat_", "shpca_",
    "shppa_", "shpss_", "shippo_live_", "shippo_test_", "duffel_live_", "duffel_test_", "FLWSECK", "EZAK", "EZTK",
    // Messaging and tools.
    "xoxb-", "xoxp-", "xoxa-", "xoxr-", "xoxs-", "xoxo-", "xoxe-", "xoxe.", "xoxc-", "xoxd-", "xapp-", "xkeysib-", "xsmtpsib-", "PMAK-",
    "lin_api_", "ntn_", "figd_", "rdme_", "fio-u-", "sm_pat_", "sm_aat_", "sm_sat_", "s-s4t2",
    // Language models.
    "sk-proj-", "sk-svcacct-", "sk-admin-", "sk-ant-", "sk-or-v1-", "sk-lf-", "pplx-", "gsk_", "nvapi-", "lsv2_", "api_org_",
];

/// These also begin names, such as `npm_config_cache` and `sk-learn`, so the rest must have a long word.
const SHORT_PREFIXES: &[&str] = &[
    "sk-", "sk_", "npm_", "hf_", "r8_", "xai-", "SG.", "pul-", "dapi", "pat-na1-", "pat-eu1-", "EAAA", "EAAC", "EAAM",
];

/// Mailgun and Twilio put these before 32 hexadecimal digits. In a history, `key-…` is a key.
const HEXADECIMAL_PREFIXES: &[&str] = &["key-", "SK"];

/// The tokens of Azure and Terraform have their mark after a random part.
const MARKS: &[Mark] = &[Mark { after_bytes: 4, text: "Q~" }, Mark { after_bytes: 14, text: ".atlasv1." }];

struct Mark {
    after_bytes: usize,
    text: &'static str,
}

/// The kinds of AWS's access keys, which 16 capitals and digits follow.
const AWS_PREFIXES: &[&str] = &["AKIA", "ASIA", "ABIA", "ACCA"];

/// `{"` in base64. It begins JWTs, and the tokens of Grafana and others.
const JSON_PREFIX: &str = "eyJ";

/// The rest of the path is the credential.
const WEBHOOKS: &[&str] = &[
    "hooks.slack.com/services/",
    "hooks.slack.com/workflows/",
    "hooks.slack.com/triggers/",
    "hooks.slack.com/commands/",
    "hooks.slack.com/actions/",
    "discord.com/api/webhooks/",
    "discordapp.com/api/webhooks/",
    "webhook.office.com/webhookb2/",
    "outlook.office.com/webhook/",
    "hooks.zapier.com/hooks/",
    "maker.ifttt.com/trigger/",
    "events.pagerduty.com/integration/",
    "/open-apis/bot/v2/hook/",
    "hc-ping.com/",
    ".infura.io/v3/",
    ".alchemy.com/v2/",
];

/// On any host, as with a Mattermost of one's own, a long word after these is the credential.
const WEBHOOK_PATHS: &[&str] = &["/hooks/", "/webhook/", "/webhooks/"];

const MIN_REST_BYTES: usize = 8;
const MIN_LONG_WORD_BYTES: usize = 20;
/// The shortest prefix with the shortest rest.
const MIN_TOKEN_BYTES: usize = 12;

/// The tokens in a text, in order. O(bytes).
pub(super) fn tokens_in(text: &str, source: Source) -> Vec<Secret> {
    let mut found = Vec::new();
    for run in runs(text, is_of_token).filter(|run| run.len() >= MIN_TOKEN_BYTES) {
        let end = run.start + text[run.clone()].trim_end_matches('.').len();

        // A token may follow a word, as in `session-ghp_…`.
        let words = runs(&text[run.start..end], |byte| byte.is_ascii_alphanumeric());
        let mut starts = words.map(|word| after_escape(text, run.start + word.start).min(end));
        if let Some(start) = starts.find(|start| begins_token(&text[*start..end], source)) {
            found.push(Secret::after(start, start..end_of_base64(text, end)));
        } else if let Some(id) = telegram_id(&text[..run.start], &text[run.start..end]) {
            found.push(Secret::after(id, id..end));
        }
    }
    found
}

/// The private parts of the URLs of webhooks. O(bytes).
pub(super) fn webhooks_in(text: &str) -> Vec<Secret> {
    let mut found = Vec::new();
    if !text.contains('/') {
        return found;
    }

    for run in runs(text, |byte| is_of_token(byte) || b"/@%+".contains(&byte)) {
        let url = text[run.clone()].trim_end_matches('.');
        if url.len() < MIN_LONG_WORD_BYTES || !url.contains('/') {
            continue;
        }

        for path in WEBHOOK_PATHS {
            let Some(at) = url.find(path) else { continue };
            let rest = &url[at + path.len()..];
            let word = &rest[..rest.bytes().take_while(u8::is_ascii_alphanumeric).count()];
            if word.len() >= MIN_LONG_WORD_BYTES && word.contains(|letter: char| letter.is_ascii_digit()) {
                let start = run.start + at + path.len();
                found.push(Secret::after(run.start + at, start..start + word.len()));
            }
        }
        for webhook in WEBHOOKS {
            let Some(at) = url.find(webhook) else { continue };
            let path = run.start + at + webhook.len()..run.start + url.len();
            if path.len() >= MIN_REST_BYTES {
                found.push(Secret::after(run.start + at, path));
            }
        }
    }
    found
}

fn is_of_token(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-' | b'.' | b'~')
}

/// Skips the end of `\n` or `%20`, which is no part of the word that follows.
fn after_escape(text: &str, start: usize) -> usize {
    match text.as_bytes()[..start].last() {
        Some(b'\\') if text[start..].starts_with(['n', 'r', 't']) => start + 1,
        Some(b'%') if text[start..].starts_with(['2', '3']) => start + 2,
        _ => start,
    }
}

fn begins_token(word: &str, source: Source) -> bool {
    // No rule needs more, and a long run has many words.
    let word = &word[..word.len().min(8 * MIN_LONG_WORD_BYTES)];
    if word.len() < MIN_TOKEN_BYTES {
        return false;
    }

    let first = word.as_bytes()[0];
    let rest_after = |prefixes: &[&str]| {
        let mut alike = prefixes.iter().filter(|prefix| prefix.as_bytes()[0] == first);
        alike.find_map(|prefix| word.strip_prefix(prefix))
    };
    if let Some(rest) = rest_after(PREFIXES) {
        return rest.len() >= MIN_REST_BYTES && (has_long_word(rest) || !is_name(rest));
    }
    if let Some(rest) = rest_after(SHORT_PREFIXES) {
        return has_long_word(rest) && !is_name(rest);
    }
    if let Some(rest) = rest_after(AWS_PREFIXES) {
        return rest.bytes().take_while(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit()).count() == 16;
    }

    if source == Source::Prose
        && let Some(rest) = rest_after(HEXADECIMAL_PREFIXES)
    {
        return rest.bytes().take_while(u8::is_ascii_hexdigit).count() == 32;
    }

    // Without a dot, it is more often the cursor of a page.
    let is_jwt = word.starts_with(JSON_PREFIX) && (word.contains('.') || word.starts_with("eyJhbGci"));
    is_jwt || word.len() >= 30 && MARKS.iter().any(|mark| word[mark.after_bytes..].starts_with(mark.text))
}

fn has_long_word(rest: &str) -> bool {
    runs(rest, |byte| byte.is_ascii_alphanumeric()).any(|word| word.len() >= MIN_LONG_WORD_BYTES)
}

/// Like the rest of `sk_test_helpers`, or of the pod `xapp-frontend-7d9f8b6c5-x2x4z`.
fn is_name(rest: &str) -> bool {
    let first = rest.split(['_', '-', '.']).next().unwrap_or_default();
    let begins_with_word = first.len() >= 3 && first.bytes().all(|byte| byte.is_ascii_lowercase());
    begins_with_word && !rest.bytes().any(|byte| byte.is_ascii_uppercase())
}

/// Some tokens go on in standard base64. A slash before a word or a number continues a path instead.
fn end_of_base64(text: &str, mut end: usize) -> usize {
    let bytes = text.as_bytes();
    // The limit keeps the search linear if every segment of a path is a token.
    for _ in 0..64 {
        let Some(sign @ (b'+' | b'/')) = bytes.get(end) else { break };
        let length = bytes[end + 1..].iter().take_while(|byte| byte.is_ascii_alphanumeric()).count();
        if length == 0 || *sign == b'/' && !is_noise(&text[end + 1..=end + length]) {
            break;
        }
        end += 1 + length;
    }
    end + bytes[end..].iter().take(2).take_while(|byte| **byte == b'=').count()
}

/// Where the number of a bot begins, if the word is the rest of its token: `7012345678:AA…`.
fn telegram_id(before: &str, word: &str) -> Option<usize> {
    if !word.starts_with("AA") || word.len() < 30 {
        return None;
    }
    let number = before.strip_suffix(':')?;
    let start = number.trim_end_matches(|letter: char| letter.is_ascii_digit()).len();
    (start < number.len()).then_some(start)
}
