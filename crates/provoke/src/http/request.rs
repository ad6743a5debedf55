//! A recorded request, and its name in reports. Its headers, its query and its body stay in memory.

use causet_traces::store::repair::{ID_PLACEHOLDER, without_ids};
use hyper::body::Bytes;
use hyper::{HeaderMap, Method, Uri};

/// A request with a larger body passes through, and is not sent again.
pub(crate) const MAX_BODY_BYTES: usize = 16 << 20;
/// Shorter random texts are too easy to guess to be secrets.
const MIN_TOKEN_LENGTH: usize = 16;

#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Request {
    pub method: Method,
    /// The path and the query.
    pub target: Uri,
    pub headers: HeaderMap,
    /// `None` if it was too large.
    pub body: Option<Bytes>,
}

impl Request {
    /// A request that no application has a handler for.
    pub(crate) fn for_unknown_path(headers: &HeaderMap) -> Self {
        let host = headers.get(hyper::header::HOST).map(|host| (hyper::header::HOST, host.clone()));
        Self {
            method: Method::GET,
            target: Uri::from_static("/.well-known/causet-provoke"),
            headers: host.into_iter().collect(),
            body: Some(Bytes::new()),
        }
    }

    /// `POST /orders/7`. Unless `shows_values`, a token in the path is replaced.
    pub(crate) fn name(&self, shows_values: bool) -> String {
        let path = self.target.path();
        format!("{} {}", self.method, if shows_values { path.to_owned() } else { without_tokens(path) })
    }
}

/// The name of a request without what differs between the runs of a test: `POST /orders/{id}`.
pub(crate) fn route_of(name: &str) -> String {
    let name = without_tokens(name);
    without_ids(&name).map_or(name, |(route, _)| route)
}

fn without_tokens(path: &str) -> String {
    let shown = |segment: &str| match segment {
        // It may be the key to a private page too.
        _ if segment.split('-').map(str::len).eq([8, 4, 4, 4, 12]) => ID_PLACEHOLDER.to_owned(),
        _ if is_token(segment) => "{token}".to_owned(),
        _ => segment.to_owned(),
    };
    path.split('/').map(shown).collect::<Vec<_>>().join("/")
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
