//! `attribute.sum("key")` and the other metrics of a numeric attribute.

use super::judge::Judge;
use super::measure::{Measured, selection, statistic};
use crate::calls::Sampling;
use crate::conditions::syntax::{Node, NodeKind, SyntaxError};
use crate::conditions::{AttributeNumbers, Condition, attribute, number_in};
use crate::store::{Any, StoredSpan};
use crate::units::counted;

/// The first argument is the key; the others select spans. A span that is missing or lacks data may have any number.
pub(super) fn measure(name: &str, node: &Node, arguments: &[Node], judge: &Judge<'_>) -> Result<Measured, SyntaxError> {
    let Judge { subject, names } = judge;
    let store = subject.store;
    let [Node { kind: NodeKind::Text(text), at }, others @ ..] = arguments else {
        return Err((node.at, format!("expected the attribute's key, as in {name}(\"gen_ai.usage.input_tokens\")")));
    };
    let selected = selection(node, others, names)?;
    let nothing = || {
        let of = format!("no selected span has a number in `{text}`");
        Ok(Measured { value: None, range: (f64::MIN, f64::MAX), of, ..Measured::default() })
    };
    let Some(key) = names.attribute(text, *at)? else { return nothing() };
    let spans = || store.iter().filter(|span| selected.meets(store, *span));
    let sampling = Sampling::new(store);
    let numbers = AttributeNumbers::new(store, &sampling, key, spans());
    let weighted: Vec<(f64, f64)> = numbers.weighted().collect();
    if weighted.is_empty() {
        return nothing();
    }
    let is_unreadable = |span: &StoredSpan<'_>| {
        attribute(store, *span, key)
            .is_some_and(|value| !matches!(value, Any::Empty) && number_in(store, value).is_none())
    };
    let unreadable = spans().filter(is_unreadable).count();
    // Totals such as tokens are set when the span ends.
    let unfinished = store.iter().filter(|span| {
        span.end() == 0 && attribute(store, *span, key).is_none() && selected.answer(store, *span) != Some(false)
    });
    let unfinished = subject.count_open(unfinished);
    let unseen = unreadable + unfinished + subject.unseen(&Condition::All(vec![selected, Condition::Has(key)]));

    let [low, high] = [f64::NEG_INFINITY, f64::INFINITY].map(|number| vec![(number, sampling.max_weight()); unseen]);
    let (value, range) = if name == "attribute.sum" {
        let sum = numbers.sum().and_then(|sum| sum.as_f64());
        let sum = sum.unwrap_or_else(|| weighted.iter().map(|(number, _)| number).sum());
        (sum, if unseen == 0 { (sum, sum) } else { (f64::NEG_INFINITY, f64::INFINITY) })
    } else {
        let range =
            (statistic(name, &[&low[..], &weighted].concat()), statistic(name, &[&weighted[..], &high].concat()));
        (statistic(name, &weighted), range)
    };
    let mut exemplars: Vec<usize> = numbers.ascending.iter().map(|(_, span)| *span).collect();
    if name != "attribute.min" {
        exemplars.reverse();
    }
    let mut of = counted(weighted.len() as u64, "span");
    if unreadable > 0 {
        of += &format!(" (without {unreadable} whose value is not a number)");
    }
    Ok(Measured { value: Some(value), range, exemplars, of, ..Measured::default() })
}
