//! Keeps the baselines and suppressions of 0.1.1 valid. Some of its detectors named a span inside a process, where they now name
//! the span with which the request entered it. And it could blame a visit for the error of its call, where the call is named now.

use causet_report::outcome::Finding;
use causet_report::outcome::{SpanRef, fingerprint};
use causet_traces::calls::Family;
use causet_traces::store::{SpanKind, SpanStore, StoredSpan};
use std::collections::{BTreeMap, BTreeSet};

const ABOUT_CALLS: [&str; 3] = ["sequential-calls", "fan-out", "concurrency-limit"];
const ABOUT_ERRORS: &str = "exception-cascade";

/// What is inside the visits of one operation.
#[derive(Default)]
struct Inside {
    /// The span that makes the most calls, which may be the visit, after their number.
    caller: (usize, String),
    /// The inner spans that failed; for a call, also the visits that failed with it.
    failed: BTreeSet<String>,
}

/// By the service and the name of a visit or call.
#[derive(Default)]
pub(super) struct InnerNames(BTreeMap<[String; 2], Inside>);

impl InnerNames {
    pub(super) fn of(store: &SpanStore, family: &Family) -> Self {
        let (calls, mut all) = (family.reduced(store), foldhash::HashMap::<_, Inside>::default());
        let is_inner = |span: &StoredSpan<'_>| calls.is_inner(*span);
        for span in store.iter() {
            let visit = calls.parent(span.index()).filter(|_| is_inner(&span)).map_or(span, |at| store.span(at));
            let inside = all.entry([span.service(), visit.name()]).or_default();
            let made = family.children(span.index()).iter().filter(|child| !is_inner(&store.span(**child as usize)));
            let caller = (made.count(), span.name_text());
            if caller > (inside.caller.0, &inside.caller.1) {
                inside.caller = (caller.0, caller.1.to_owned());
            }
            inside.failed.extend((is_inner(&span) && span.has_failed()).then(|| span.name_text().to_owned()));
            if span.kind() == SpanKind::Client && span.has_failed() {
                let caller = calls.parent(span.index()).map(|at| store.span(at)).filter(|caller| caller.has_failed());
                inside.failed.extend(caller.map(|caller| caller.name_text().to_owned()));
            }
        }
        Self(all.into_iter().map(|(names, inside)| (names.map(|name| store.text(name).to_owned()), inside)).collect())
    }

    pub(super) fn merge(&mut self, other: Self) {
        for (names, Inside { caller, failed }) in other.0 {
            let own = self.0.entry(names).or_default();
            own.caller = caller.max(std::mem::take(&mut own.caller));
            own.failed.extend(failed);
        }
    }

    /// Gives a finding the name of the inner span that it is about, if the user knows it only by that. The fingerprints of
    /// the `current` findings are taken: one known problem must not excuse two.
    pub(super) fn restore(
        &self,
        finding: &mut Finding,
        current: &BTreeSet<String>,
        is_known: impl Fn(&Finding) -> bool,
    ) {
        let SpanRef { service, operation, .. } = &finding.span;
        let Some(inside) = self.0.get(&[service.clone(), operation.clone()]).filter(|_| !is_known(finding)) else {
            return;
        };
        let failed = inside.failed.iter().filter(|_| finding.rule == ABOUT_ERRORS);
        let names = failed.chain(ABOUT_CALLS.contains(&&*finding.rule).then_some(&inside.caller.1));
        let mut earlier = names.map(|name| Finding {
            span: SpanRef { operation: name.clone(), ..finding.span.clone() },
            fingerprint: fingerprint(&[&finding.rule, service, name]),
            ..finding.clone()
        });
        if let Some(known) = earlier.find(|earlier| is_known(earlier) && !current.contains(&earlier.fingerprint)) {
            *finding = known;
        }
    }
}
