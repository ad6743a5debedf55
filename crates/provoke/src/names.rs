//! The names of requests in reports and baselines: a method, a path, and perhaps an operation, as in `POST /graphql addItem`.

use causet_traces::store::repair::{ID_PLACEHOLDER, without_ids};
use std::net::IpAddr;

/// From this length on, a mix of letters and digits is a token.
const MIN_TOKEN_LENGTH: usize = 16;
/// The length of a one-time code.
const MIN_CODE_LENGTH: usize = 6;
/// Longer than the words of a path, even if several are written as one.
const MIN_UNBROKEN_LENGTH: usize = 24;
const TOKEN_PLACEHOLDER: &str = "{token}";

/// The name of a request without what differs between the runs of a test: `POST /orders/{id}`.
pub(crate) fn route_of(name: &str) -> String {
    template(without_secrets(name))
}

/// The route of a method and a path in the baselines of 0.1.4.
pub(crate) fn released_route_of(name: &str) -> String {
    template(released_name(name))
}

/// What the suppressions of 0.1.4 were matched with.
pub(crate) fn released_name(name: &str) -> String {
    replace_segments(name, token_placeholder)
}

/// A name without the tokens and addresses in its paths.
pub(crate) fn without_secrets(name: &str) -> String {
    let parts = name.split(' ').map(|part| match part.starts_with('/') {
        true => replace_segments(part, placeholder),
        false => part.to_owned(),
    });
    parts.collect::<Vec<_>>().join(" ")
}

fn template(name: String) -> String {
    without_ids(&name).map_or(name, |(route, _)| route)
}

fn replace_segments(path: &str, placeholder: fn(&str) -> Option<&'static str>) -> String {
    path.split('/').map(|segment| placeholder(segment).unwrap_or(segment)).collect::<Vec<_>>().join("/")
}

fn placeholder(segment: &str) -> Option<&'static str> {
    let plain: String = url::form_urlencoded::parse(segment.as_bytes()).flat_map(|(key, value)| [key, value]).collect();
    let is_number = |text: &str| text.len() >= MIN_CODE_LENGTH && text.bytes().all(|byte| byte.is_ascii_digit());

    // Mail, Matrix, IP or telephone; but not `@me`. The decoder makes a space of a plus.
    let is_address = plain.split_once('@').is_some_and(|(user, host)| !user.is_empty() || host.contains(['.', ':']))
        || plain.parse::<IpAddr>().is_ok()
        || plain.strip_prefix(['+', ' ']).is_some_and(is_number);
    if is_address {
        return Some("{address}");
    }

    let has_code = plain.split(|letter: char| !letter.is_ascii_alphanumeric()).any(is_code);
    token_placeholder(segment)
        .or(is_number(segment).then_some(ID_PLACEHOLDER))
        .or(has_code.then_some(TOKEN_PLACEHOLDER))
}

/// Whether a word that is too short or too plain for [`is_token`] is random all the same. `v1alpha1` and `getUserById` are not.
fn is_code(word: &str) -> bool {
    let bytes = word.as_bytes();
    let changes = bytes.windows(2).filter(|pair| pair[0].is_ascii_digit() != pair[1].is_ascii_digit()).count();
    let is_one_case = !bytes.iter().any(u8::is_ascii_lowercase) || !bytes.iter().any(u8::is_ascii_uppercase);
    let is_mixed = changes > 3
        || changes > 0 && bytes.iter().all(u8::is_ascii_hexdigit)
        || changes > 0 && !bytes.iter().any(u8::is_ascii_lowercase);

    word.len() >= MIN_CODE_LENGTH && is_mixed || word.len() >= MIN_UNBROKEN_LENGTH && is_one_case
}

fn token_placeholder(segment: &str) -> Option<&'static str> {
    // A UUID may be the key to a private page too.
    let is_uuid = segment.split('-').map(str::len).eq([8, 4, 4, 4, 12]);
    if is_uuid { Some(ID_PLACEHOLDER) } else { is_token(segment).then_some(TOKEN_PLACEHOLDER) }
}

/// Whether a segment looks random: it has a long word with letters and digits, or changes often between lowercase letters, capitals
/// and digits.
fn is_token(segment: &str) -> bool {
    let is_mixed =
        |word: &str| word.contains(|letter: char| letter.is_ascii_digit()) && word.contains(char::is_alphabetic);
    let mut words = segment.split(|letter: char| !letter.is_ascii_alphanumeric());
    if words.any(|word| word.len() >= MIN_TOKEN_LENGTH && is_mixed(word)) {
        return true;
    }

    let is_change = |pair: &&[u8]| {
        let is_inside_word = pair[0].is_ascii_alphabetic() && pair[1].is_ascii_lowercase();
        let is_alike = pair.iter().all(u8::is_ascii_uppercase) || pair.iter().all(u8::is_ascii_digit);
        pair.iter().all(u8::is_ascii_alphanumeric) && !is_inside_word && !is_alike
    };
    segment.len() >= MIN_TOKEN_LENGTH && segment.as_bytes().windows(2).filter(is_change).count() * 5 >= segment.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_leave_a_name_and_words_stay() {
        for secret in [
            "ann@example.com",
            "ann%40example.com",
            "%40ann%3Ahost",
            "10.0.0.7",
            "+4917012345",
            "493817",
            "K7QX2M",
            "9f3c21ab",
        ] {
            let name = without_secrets(&format!("POST /users/{secret}/confirm"));
            assert!(name.starts_with("POST /users/{") && without_secrets(&name) == name, "{name}");
        }
        for name in ["POST /apis/v1alpha1/@me/7", "POST /oauth2/getUserById", "POST /graphql addItemToOrderById"] {
            assert_eq!(without_secrets(name), name);
        }
        assert_eq!(route_of("POST /index.php /wp/v2/posts/7"), "POST /index.php /wp/v2/posts/{id}");
    }
}
