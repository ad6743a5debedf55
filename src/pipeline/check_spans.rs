//! Checks the operations that spans carry.

use super::Context;
use super::check::{CheckOptions, Source};
use crate::causal::Family;
use crate::extract;
use crate::formats::json_value;
use crate::outcome::{InputError, Report};
use crate::store::SpanStore;

impl CheckOptions {
    pub(super) fn spans(&self, spans: &SpanStore, source: Source<'_>, context: &Context, report: &mut Report) {
        let extracted = extract::extract(spans, &self.rules, json_value);
        let id = |span: usize| format!("span {:016x}", spans.span(span).id());
        if let Some((span, first, second)) = &extracted.conflict {
            let message = format!(
                "the rules `{first}` and `{second}` make different operations of this span; narrow one of them"
            );
            report.errors.push(InputError { path: source.input.to_owned(), position: Some(id(*span)), message });
            return;
        }
        if let Some(input) = report.inputs.iter_mut().rfind(|input| input.path == source.input) {
            input.operations = extracted.history.len() as u64;
            extracted.refused.iter().for_each(|(span, reason)| input.skipped.push(id(*span), reason.clone()));
        }
        let refused = extracted.refused.first().map(|(span, reason)| format!("{}: {reason}", id(*span)));
        let lost = source.lost.or(refused).or_else(|| extracted.blind.first().cloned());
        let idle = || Some(format!("no span matches {}, which is not `optional`", extracted.idle.as_ref()?));
        let lost = lost.or_else(|| missing_parent(spans).or_else(idle).filter(|_| !extracted.history.is_empty()));
        self.each_property(&extracted.history, &Source { spans: Some(spans), lost, ..source }, context, report);
    }
}

/// A span that is missing although a child of it is there: it may have carried an operation.
pub(super) fn missing_parent(spans: &SpanStore) -> Option<String> {
    let family = Family::new(spans);
    let orphan = spans.iter().find(|span| span.parent() != 0 && family.parent(span.index()).is_none())?;
    Some(format!("span {:016x}, the parent of span {:016x}, is missing", orphan.parent(), orphan.id()))
}
