//! Which names say that their value is a credential.
//!
//! The words cover the credentials in the default lists of Sentry, Elastic APM, Logfire and Rails. Those tools match substrings,
//! and so also hide `input_tokens`, `author` and `routing_key`, which explain latency and races. Here a name is split into words.

/// What a word says of the value that it names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Credential {
    /// The word also names services, keys and namespaces, as `auth` and `session` do.
    Ambiguous,
    /// A program makes it, so it is no plain word and no small number.
    Generated,
    /// It may be any word or number.
    Password,
}

/// These also count at the end of a word, as in `PGPASSWORD` and `csrftoken`.
const PASSWORD_ENDINGS: &[&str] =
    &["keypass", "passcode", "passphrase", "passwd", "password", "passwords", "pwd", "storepass"];
const GENERATED_ENDINGS: &[&str] = &["credential", "credentials", "secret", "secrets", "sessid", "sessionid", "token"];

const PASSWORD_WORDS: &[&str] = &["cvc", "cvv", "otp", "ssn", "totp"];
const GENERATED_WORDS: &[&str] = &["authorization", "bearer", "cookie", "creds", "csrf", "dsn", "jwt", "xsrf"];
const AMBIGUOUS_WORDS: &[&str] =
    &["auth", "authentication", "hmac", "pass", "pat", "pin", "pw", "salt", "session", "sid", "sig", "signature"];

/// What makes a `key` a credential, unlike that of a cache or a partition. It also makes `tokens` more than a count.
const KINDS_OF_KEYS: &[&str] = &[
    "access",
    "account",
    "admin",
    "api",
    "app",
    "application",
    "auth",
    "client",
    "consumer",
    "decryption",
    "deploy",
    "encryption",
    "hmac",
    "license",
    "master",
    "priv",
    "private",
    "refresh",
    "secret",
    "session",
    "shared",
    "sign",
    "signing",
    "ssh",
    "ssl",
    "subscription",
    "tls",
];

/// A key that is named after one of these, as in `stripe.key`, is that of its API.
#[rustfmt::skip]
const VENDORS: &[&str] = &[
    "adyen", "algolia", "amplitude", "anthropic", "braintree", "cloudflare", "cohere", "datadog", "deepl", "gemini", "groq", "honeycomb",
    "mailchimp", "mailgun", "mapbox", "mistral", "mixpanel", "newrelic", "openai", "pagerduty", "paypal", "pinecone", "postmark",
    "sendgrid", "stripe", "supabase", "twilio",
];

/// Before the word for a credential, these make it something else: `has_password`, `time_to_first_token`.
const HARMLESS_BEFORE: &[&str] = &["fencing", "first", "has", "is", "per"];

/// After the word for a credential, these describe it: `token_count`, `secret.name`.
const DESCRIPTIONS: &[&str] = &[
    "age",
    "algorithm",
    "attempts",
    "audience",
    "bucket",
    "budget",
    "cached",
    "cost",
    "count",
    "counts",
    "decision",
    "duration",
    "enabled",
    "endpoint",
    "expiration",
    "expired",
    "expires",
    "expiry",
    "hit",
    "issuer",
    "kind",
    "latency",
    "length",
    "limit",
    "method",
    "ms",
    "name",
    "outcome",
    "policy",
    "present",
    "provider",
    "required",
    "result",
    "scheme",
    "scope",
    "scopes",
    "seconds",
    "size",
    "source",
    "status",
    "ttl",
    "type",
    "uri",
    "url",
    "usage",
    "valid",
    "version",
];

/// After the word for a credential, these still mean its value: `password_hash`, `secret_key_base`.
const FORMS: &[&str] = &["base", "code", "confirmation", "hash", "header", "id", "key", "string", "value"];

/// Whether an attribute holds a credential, or a part of one such as `credentials.github`.
pub(super) fn is_credential(name: &str) -> bool {
    let words = words_of(name);
    (0..words.len()).any(|at| {
        let rest = &words[at + 1..];
        match credential_at(&words, at) {
            None => false,
            Some(Credential::Ambiguous) => are_forms(rest),
            Some(_) => !rest.iter().any(|word| DESCRIPTIONS.contains(&word.as_str())),
        }
    })
}

/// The credential that a label in a text announces. It must end with it, since `token.py:7` and `PasswordError:` announce none.
pub(super) fn announced_by(label: &str) -> Option<Credential> {
    let words = words_of(label);
    (0..words.len()).filter(|at| are_forms(&words[at + 1..])).filter_map(|at| credential_at(&words, at)).max()
}

/// Whether an attribute holds environment variables. `env` and `deployment.environment.name` only say where a service runs.
pub(super) fn is_environment(name: &str) -> bool {
    let words = words_of(name);
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    (0..words.len()).any(|at| match (&words[..at], words[at], &words[at + 1..]) {
        (_, "environ" | "envs" | "envvar" | "envvars", _) => true,
        ([.., "container" | "os" | "process"], "env" | "environment", _) => true,
        ([.., "deployment"], ..) | (.., [] | ["id" | "name" | "type"]) => false,
        (_, word, _) => matches!(word, "env" | "environment"),
    })
}

fn credential_at(words: &[String], at: usize) -> Option<Credential> {
    let word = words[at].as_str();
    let previous = words[..at].last().map_or("", String::as_str);
    if HARMLESS_BEFORE.contains(&previous) {
        return None;
    }

    let has_ending = |endings: &[&str]| endings.iter().any(|ending| word.ends_with(ending));
    let is_key = match ["key", "keys", "tokens"].iter().find_map(|ending| word.strip_suffix(ending)) {
        Some("") => KINDS_OF_KEYS.contains(&previous) || VENDORS.contains(&previous),
        Some(kind) => KINDS_OF_KEYS.contains(&kind),
        None => false,
    };
    let is_phrase = matches!(
        (previous, word),
        ("session", "id")
            | ("card", "number")
            | ("code", "verifier")
            | ("credit", "card")
            | ("auth" | "backup" | "mfa" | "recovery" | "verification", "code")
    );

    if has_ending(PASSWORD_ENDINGS) || PASSWORD_WORDS.contains(&word) {
        Some(Credential::Password)
    } else if is_key || is_phrase || has_ending(GENERATED_ENDINGS) || GENERATED_WORDS.contains(&word) {
        Some(Credential::Generated)
    } else if AMBIGUOUS_WORDS.contains(&word) {
        Some(Credential::Ambiguous)
    } else {
        None
    }
}

fn are_forms(words: &[String]) -> bool {
    words.iter().all(|word| FORMS.contains(&word.as_str()))
}

/// In lower case, and without digits: `x`, `api` and `key` for `X-ApiKey2`.
pub(super) fn words_of(name: &str) -> Vec<String> {
    let separated = super::in_snake_case(name);
    let words = separated.split(|letter: char| !letter.is_alphabetic());
    words.filter(|word| !word.is_empty()).map(str::to_owned).collect()
}
