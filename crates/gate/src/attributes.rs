//! `attribute.sum("key")` and the other metrics of a numeric attribute.

use super::limit::Limit;
use super::subject::{Observed, arguments, selection};
use super::tally::{Count, Examples, Numbers};
use causet_traces::calls::Sampling;
use causet_traces::conditions::syntax::{Node, NodeKind, SyntaxError};
use causet_traces::conditions::{AttributeNumbers, Condition, Names, is_usage};
use causet_traces::store::StoredSpan;

/// The first argument is the key; the others select spans. A span that is missing or lacks data may have any number.
pub(super) fn gather(
    call: &Node,
    limit: &Limit,
    subject: &Observed<'_>,
    names: &Names<'_>,
) -> Result<Numbers, SyntaxError> {
    let (store, name) = (subject.store, &*limit.metric);
    let [Node { kind: NodeKind::Text(text), at }, others @ ..] = arguments(call) else {
        return Err((call.at, format!("expected the attribute's key, as in {name}(\"gen_ai.usage.input_tokens\")")));
    };
    let selected = selection(call, others, names)?;
    let Some(attribute) = names.attribute(text, *at)? else { return Ok(Numbers::default()) };
    let spans = || store.iter().filter(|span| selected.meets(store, *span));
    let numbers = AttributeNumbers::new(store, &Sampling::new(store), &attribute, spans());
    let ascending: Vec<(f64, f64)> = numbers.weighted().collect();
    let is_unreadable =
        |span: &StoredSpan<'_>| attribute.value(*span).is_some_and(|value| value.is_other_than_number(store));
    let unreadable = spans().filter(is_unreadable).count();
    // Totals such as tokens are set when the span ends.
    let unfinished = store.iter().filter(|span| {
        span.end() == 0 && attribute.is_in(*span) == Some(false) && selected.answer(store, *span) != Some(false)
    });
    let unfinished = subject.count_open(unfinished);
    // Accepting incomplete traces does not accept a number under a name that may mean something else.
    let doubtful =
        if subject.counts_gaps() { 0 } else { spans().filter(|span| attribute.is_in(*span).is_none()).count() };
    let unseen =
        unreadable + unfinished + doubtful + subject.unseen(&Condition::All(vec![selected, Condition::Has(attribute)]));
    let sum = if is_usage(text) { numbers.sum_of_usage(store, subject.family) } else { numbers.sum() };
    let sum = sum.and_then(|sum| sum.as_f64());
    let sum = sum.unwrap_or_else(|| ascending.iter().map(|(number, _)| number).sum());
    let each = ascending.iter().zip(&numbers.ascending).map(|((number, _), (_, span))| (*number, *span));
    let examples = match name {
        "attribute.min" => Examples::worst(store, each.map(|(number, span)| (-number, span))),
        _ => Examples::worst(store, each.rev()),
    };
    let count = Count { all: ascending.len(), found: unreadable, unseen, optional: 0, examples };
    Ok(Numbers { count, ascending, sum, limit: limit.number, ..Numbers::default() })
}
