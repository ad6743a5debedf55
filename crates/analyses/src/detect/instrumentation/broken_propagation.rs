//! `broken-propagation`: the trace context was lost between a client and a server.

use crate::detect::prelude::*;
use causet_traces::calls::Databases;
use causet_traces::store::{SpanKind, StoredSpan};

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("broken-propagation", include_str!("../docs/broken-propagation.md")),
    thresholds: &[
        threshold("least-whole", 5.0, "calls", "Minimum number of matched calls before an unmatched one is reported"),
        threshold("whole-share", 0.8, "ratio", "Minimum share of matched calls before an unmatched one is reported"),
        threshold("medium-share", 0.05, "ratio", "Minimum share of unmatched calls for severity medium"),
        threshold("high-share", 0.15, "ratio", "Minimum share of unmatched calls for severity high"),
    ],
    tally,
    reference: None,
    judge,
};

/// For each side of a call: the kind of its spans, what they lack if the context is lost, and the function that checks
/// it.
const SIDES: [(&str, &str, Matched); 2] =
    [("server", "no parent", has_caller), ("client", "no server span", has_server)];

/// Whether the other side of a call is known; `None` if the span is not of this kind.
type Matched = fn(&View<'_>, usize) -> Option<bool>;

/// The position in [`SIDES`].
fn side(span: StoredSpan<'_>) -> usize {
    usize::from(span.kind() == SpanKind::Client)
}

fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let least = thresholds.get("least-whole");
    let databases = Databases::new(view.store);
    let counts = view.table.classes().collect(
        view.store,
        |span| {
            // `GET` of Redis is not `GET` of HTTP, and the server of only one of them records spans.
            let is_of_database = databases.is_named_by(span);
            view.may_have(span, least).then(|| (span.service(), span.name(), side(span), is_of_database))
        },
        |(calls, broken): &mut (u64, Candidates), span| {
            let (.., matched) = SIDES[side(span)];
            let Some(is_matched) = matched(view, span.index()) else { return };
            *calls += 1;
            if !is_matched {
                broken.add(0, span);
            }
        },
    );
    let counts = counts.into_iter().filter(|(_, (calls, _))| *calls > 0).map(|(operation, (calls, broken))| {
        let (service, name, side, is_of_database) = operation;
        let protocol = if is_of_database { "database" } else { "" };
        let key = [view.store.text(service), view.store.text(name), SIDES[side].0, protocol].map(str::to_owned);
        (key, Counts { calls, found: broken.examples(view.store, |_| Note::default()), ..Counts::default() })
    });
    Tally(counts.collect())
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    of_operations(&DETECTOR, tally, |[_, _, side, _], counts| {
        let Counts { calls, found, .. } = counts;
        let (whole, share) = ((calls - found.count) as f64, found.count as f64 / *calls as f64);
        let odd = whole >= thresholds.get("least-whole") && 1.0 - share >= thresholds.get("whole-share");
        let lacks = SIDES.iter().find(|(known, ..)| known == side).map_or("", |(_, lacks, _)| lacks);
        let have = if found.count == 1 { "has" } else { "have" };
        // A client that ignores a lost message, or gives up, records no error.
        let cause = if side == "client" { "calls did not arrive, or " } else { "" };
        let broken = format!("{} of {calls} {side} spans {have} {lacks}", found.count);
        let evidence = vec![
            evidence("broken", found.count as f64, "spans"),
            evidence("whole", whole, "spans"),
            evidence("broken-share", share, "ratio"),
        ];
        let title = format!("{broken}: {cause}the trace context was lost");
        (found.count > 0 && odd).then(|| (by_share(share, thresholds), title, evidence))
    })
}

/// Whether a server or consumer span has a parent. For a consumer, a link is sufficient.
fn has_caller(view: &View<'_>, span: usize) -> Option<bool> {
    let span = view.store.span(span);
    matches!(span.kind(), SpanKind::Server | SpanKind::Consumer).then(|| span.parent() != 0 || span.links().len() > 0)
}

/// Whether a client span has a child in another service or of kind server. `None` if the call failed, since it may not
/// have reached a server, or if the server may not have exported its span yet.
fn has_server(view: &View<'_>, span: usize) -> Option<bool> {
    let client = view.store.span(span);
    if client.kind() != SpanKind::Client || client.has_failed() || client.end() == 0 || view.watermark.precedes(client)
    {
        return None;
    }
    let serves = |&child: &u32| {
        let child = view.store.span(child as usize);
        child.service() != client.service() || child.kind() == SpanKind::Server
    };
    Some(view.graph.family().children(span).iter().any(serves))
}
