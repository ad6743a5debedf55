//! Keeps the baselines and suppressions of 0.1.1 valid. Some of its detectors named a span inside a process, where they now name
//! the span with which the request entered it.

use crate::calls::Family;
use crate::outcome::{Finding, SpanRef, fingerprint};
use crate::store::SpanStore;
use foldhash::HashSet;
use std::collections::BTreeSet;

const RULES: [&str; 4] = ["sequential-calls", "fan-out", "concurrency-limit", "exception-cascade"];

/// The service, the name of a visit or call, and the name of a span inside it.
#[derive(Default)]
pub(super) struct InnerNames(pub BTreeSet<[String; 3]>);

impl InnerNames {
    pub(super) fn of(store: &SpanStore, family: &Family) -> Self {
        let calls = family.reduced(store);
        let inner = store.iter().filter(|span| calls.is_inner(*span));
        let names = inner
            .filter_map(|span| Some([span.service(), store.span(calls.parent(span.index())?).name(), span.name()]));
        Self(HashSet::from_iter(names).into_iter().map(|names| names.map(|name| store.text(name).to_owned())).collect())
    }

    /// Gives a finding the name of an inner span if the user knows it only by that.
    pub(super) fn restore(&self, finding: &mut Finding, is_known: impl Fn(&Finding) -> bool) {
        if !RULES.contains(&&*finding.rule) || is_known(finding) {
            return;
        }
        let SpanRef { service, operation, .. } = &finding.span;
        let inside = self.0.iter().filter(|[of, visit, _]| (of, visit) == (service, operation));
        let mut earlier = inside.map(|[.., name]| Finding {
            span: SpanRef { operation: name.clone(), ..finding.span.clone() },
            fingerprint: fingerprint(&[&finding.rule, service, name]),
            ..finding.clone()
        });
        if let Some(known) = earlier.find(is_known) {
            *finding = known;
        }
    }
}
