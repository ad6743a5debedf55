//! The names of requests in reports and baselines: a method, a path, and perhaps an operation, as in `POST /graphql addItem`.

use causet_traces::ids::{ID_PLACEHOLDER, has_code, is_numeric_code, is_token, is_uuid, without_numeric_ids};
use std::net::IpAddr;

const TOKEN_PLACEHOLDER: &str = "{token}";

/// The name of a request without what differs between the runs of a test: `POST /orders/{id}`.
pub(crate) fn route_of(name: &str) -> String {
    without_numeric_ids(&without_secrets(name))
}

/// The route of a method and a path in the baselines of 0.1.4.
pub(crate) fn released_route_of(name: &str) -> String {
    without_numeric_ids(&released_name(name))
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

fn replace_segments(path: &str, placeholder: fn(&str) -> Option<&'static str>) -> String {
    path.split('/').map(|segment| placeholder(segment).unwrap_or(segment)).collect::<Vec<_>>().join("/")
}

fn placeholder(segment: &str) -> Option<&'static str> {
    let plain: String = url::form_urlencoded::parse(segment.as_bytes()).flat_map(|(key, value)| [key, value]).collect();

    // Mail, Matrix, IP or telephone; but not `@me`. The decoder makes a space of a plus.
    let is_address = plain.split_once('@').is_some_and(|(user, host)| !user.is_empty() || host.contains(['.', ':']))
        || plain.parse::<IpAddr>().is_ok()
        || plain.strip_prefix(['+', ' ']).is_some_and(is_numeric_code);
    if is_address {
        return Some("{address}");
    }

    token_placeholder(segment)
        .or(is_numeric_code(segment).then_some(ID_PLACEHOLDER))
        .or(has_code(&plain).then_some(TOKEN_PLACEHOLDER))
}

fn token_placeholder(segment: &str) -> Option<&'static str> {
    // A UUID may be the key to a private page too.
    if is_uuid(segment) { Some(ID_PLACEHOLDER) } else { is_token(segment).then_some(TOKEN_PLACEHOLDER) }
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
