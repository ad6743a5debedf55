//! A recorded request, and its name in reports. Its headers, its query and its body stay in memory.

use hyper::body::Bytes;
use hyper::{HeaderMap, Method, Uri};

/// A request with a larger body passes through, and is not sent again.
pub(crate) const MAX_BODY_BYTES: usize = 16 << 20;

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

    /// `POST /orders/7`, as it is sent.
    pub(crate) fn line(&self) -> String {
        format!("{} {}", self.method, self.target.path())
    }

    /// Whether it gets a page or data. A browser says when it wants a script, a style or an image.
    pub(crate) fn may_show_rows(&self) -> bool {
        let destination = self.headers.get("sec-fetch-dest").map(|value| value.as_bytes());
        self.method == Method::GET && matches!(destination, None | Some(b"document" | b"iframe" | b"empty"))
    }
}
