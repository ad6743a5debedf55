//! The servers that client spans name only in a URL, as older HTTP instrumentation does.

use super::spans::Urls;
use super::{Any, SpanKind, SpanStore, StoredSpan, Sym};
use crate::semconv;
use std::collections::{BTreeMap, BTreeSet};

/// An operation that calls more servers sends webhooks, or crawls the web: they are data, not parts of the system.
pub(super) const SERVERS: usize = 20;

impl Urls {
    /// Adds the servers of all URLs to the strings of a store. O(spans) if any span has a URL.
    pub(super) fn index(store: &mut SpanStore, mut intern: impl FnMut(&mut SpanStore, &str) -> Sym) {
        store.urls.keys = store.keys(semconv::URL);
        if store.urls.keys.is_empty() {
            return;
        }
        let mut by_operation: BTreeMap<(Sym, Sym), BTreeSet<&str>> = BTreeMap::new();
        for (span, server) in store.iter().filter_map(|span| Some((span, store.url_server_text(span)?))) {
            by_operation.entry((span.service(), span.name())).or_default().insert(server);
        }
        let scattered = by_operation.extract_if(.., |_, servers| servers.len() > SERVERS).map(|(of, _)| of).collect();
        let servers: Vec<String> = by_operation.into_values().flatten().map(str::to_owned).collect();
        store.urls.scattered = scattered;
        for server in servers {
            let symbol = intern(store, &server);
            store.urls.servers.insert(server, symbol);
        }
    }
}

impl SpanStore {
    /// Finds the operations with too many servers anew, after spans or services were renamed.
    pub(super) fn index_urls_again(&mut self) {
        let known = self.urls.servers.clone();
        let symbol = |store: &mut Self, text: &str| {
            known.get(text).copied().unwrap_or_else(|| store.strings.intern_all(&[text])[0])
        };
        Urls::index(self, symbol);
    }

    /// Service and name of the operations with too many servers.
    pub(super) fn scattered(&self) -> BTreeSet<[String; 2]> {
        self.urls
            .scattered
            .iter()
            .map(|(service, name)| [*service, *name].map(|sym| self.text(sym).to_owned()))
            .collect()
    }

    /// Takes operations to have too many servers, although this store may have only a few of them.
    pub(super) fn scatter(&mut self, operations: &BTreeSet<[String; 2]>) {
        let names: Vec<&str> = operations.iter().flatten().map(String::as_str).collect();
        let symbols = self.strings.intern_all(&names);
        self.classes.take();
        self.urls.scattered.extend(symbols.as_chunks().0.iter().map(|[first, second]| (*first, *second)));
    }

    /// Host and port of the URL that a client span requests.
    #[inline]
    pub fn url_server(&self, span: StoredSpan<'_>) -> Option<Sym> {
        let server = *self.urls.servers.get(self.url_server_text(span)?)?;
        (!self.urls.scattered.contains(&(span.service(), span.name()))).then_some(server)
    }

    #[inline]
    pub(super) fn url_server_text(&self, span: StoredSpan<'_>) -> Option<&str> {
        let mut keys = self.urls.keys.iter().filter(|_| span.kind() == SpanKind::Client);
        let Any::Str(url) = keys.find_map(|key| span.attribute(*key))? else { return None };
        server(self.text(url))
    }
}

/// The authority of a URL (RFC 3986, 3.2) without user and password.
fn server(url: &str) -> Option<&str> {
    let authority = url.split_once(':')?.1.strip_prefix("//")?.split(['/', '?', '#']).next()?;
    let server = authority.rsplit('@').next()?;
    // A port that is no number may be the beginning of a password with a slash.
    let port = server.rsplit_once(':').filter(|_| !server.ends_with(']')).map_or("", |(_, port)| port);
    (!server.is_empty() && port.bytes().all(|byte| byte.is_ascii_digit())).then_some(server)
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_server_has_no_path_and_no_password() {
        assert_eq!(super::server("https://me:secret@pay:8443/a@b?c"), Some("pay:8443"));
        assert_eq!(super::server("http://[::1]?q"), Some("[::1]"));
        assert_eq!(["/cart", "file:///cart", "http://me:sec/ret@pay"].map(super::server), [None; 3]);
    }
}
