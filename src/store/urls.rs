//! The servers that client spans name only in a URL, as older HTTP instrumentation does.

use super::{Any, SpanKind, SpanStore, StoredSpan, Sym};
use foldhash::HashMap;
use std::collections::BTreeSet;

/// The attributes with URLs in a store, and the symbols of their servers.
#[derive(Clone, Debug, Default)]
pub(super) struct Urls {
    keys: Vec<Sym>,
    servers: HashMap<String, Sym>,
}

impl Urls {
    /// Adds the servers of all URLs to the strings of a store. O(spans) if any span has a URL.
    pub(super) fn index(store: &mut SpanStore, mut intern: impl FnMut(&mut SpanStore, &str) -> Sym) {
        store.urls.keys = ["url.full", "http.url"].iter().filter_map(|name| store.key(name)).collect();
        if store.urls.keys.is_empty() {
            return;
        }
        let mut servers = BTreeSet::new();
        servers.extend(store.iter().filter_map(|span| store.url_server_text(span)));
        for server in servers.into_iter().map(str::to_owned).collect::<Vec<_>>() {
            let symbol = intern(store, &server);
            store.urls.servers.insert(server, symbol);
        }
    }
}

impl SpanStore {
    /// Host and port of the URL that a client span requests.
    pub fn url_server(&self, span: StoredSpan<'_>) -> Option<Sym> {
        self.urls.servers.get(self.url_server_text(span)?).copied()
    }

    fn url_server_text(&self, span: StoredSpan<'_>) -> Option<&str> {
        let mut keys = self.urls.keys.iter().filter(|_| span.kind() == SpanKind::Client);
        let Any::Str(url) = keys.find_map(|key| span.attribute(*key))? else { return None };
        server(self.text(url))
    }
}

/// The authority of a URL (RFC 3986, 3.2) without user and password.
fn server(url: &str) -> Option<&str> {
    let authority = url.split_once(':')?.1.strip_prefix("//")?.split(['/', '?', '#']).next()?;
    authority.rsplit('@').next().filter(|server| !server.is_empty())
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_server_has_no_path_and_no_password() {
        assert_eq!(super::server("https://me:secret@pay:8443/a@b?c"), Some("pay:8443"));
        assert_eq!(super::server("http://[::1]?q"), Some("[::1]"));
        assert_eq!([super::server("/cart"), super::server("file:///cart")], [None, None]);
    }
}
