//! What the paths of HTTP requests say about who was called.

use causet_traces::calls::RequestKinds;
use causet_traces::store::{SpanKind, StoredSpan};

fn segments(path: &str) -> impl DoubleEndedIterator<Item = &str> {
    path.split(['/']).filter(|segment| !segment.is_empty())
}

/// Whether a segment is neither an id nor a placeholder, in the syntax of any framework.
fn is_word(segment: &str) -> bool {
    segment.bytes().all(|byte| byte.is_ascii_alphabetic() || b"-_".contains(&byte))
}

/// Whether the name of an operation, such as `GET /users/{id}`, has a route for a path.
pub(crate) fn serves(operation: &str, path: &str) -> bool {
    operation.split(' ').filter(|word| word.contains('/')).any(|route| {
        let mut pairs = segments(route).zip(segments(path));
        segments(route).count() == segments(path).count()
            && pairs.all(|(wanted, given)| {
                wanted.eq_ignore_ascii_case(given) || wanted.contains(['{', ':', '<', '*', '(', '['])
            })
    })
}

/// Whether a server got another request than the one that its parent sent. Then a service without spans is between them, which
/// has passed the context on.
pub(super) fn is_relayed(kinds: &RequestKinds, client: StoredSpan<'_>, server: StoredSpan<'_>) -> bool {
    if (client.kind(), server.kind()) != (SpanKind::Client, SpanKind::Server) {
        return false;
    }
    let Some(sent) = kinds.path(client) else { return false };
    let received = kinds.path(server);
    if received == Some(sent) || !segments(sent).any(is_word) {
        return false;
    }

    // Prefixes are often added or stripped, so only the last word counts.
    let received = [received, kinds.template(server)].into_iter().flatten();
    let mut words = received.filter_map(|path| segments(path).rfind(|segment| is_word(segment))).peekable();
    words.peek().is_some() && words.all(|word| !segments(sent).any(|segment| segment.eq_ignore_ascii_case(word)))
}

/// Whether an address is named after a service, as `cart.prod:80` is after `cart-service`.
pub(super) fn is_named_after(address: &str, service: &str) -> bool {
    address.contains(service) || address.split(['.', ':']).next().is_some_and(|host| service.contains(host))
}

/// Whether an address has a name, and not that of the service that answers there.
pub(crate) fn is_other_host(address: &str, service: &str) -> bool {
    let [host, service] = [address, service].map(|name| name.replace(['-', '_', ' '], "").to_lowercase());
    host.starts_with(char::is_alphabetic) && !host.starts_with("localhost") && !is_named_after(&host, &service)
}
