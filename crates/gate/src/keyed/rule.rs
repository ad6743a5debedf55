//! The arguments of a rule by key.

use crate::subject::{arguments, name_of};
use causet_traces::conditions::duration;
use causet_traces::conditions::syntax::{Node, NodeKind, SyntaxError};
use std::collections::BTreeMap;
use std::time::Duration;

#[derive(Clone, Copy)]
pub(super) enum Demand<'a> {
    LeadsTo { within_ns: Option<u64>, times: Option<usize> },
    Before,
    Unique,
    Exclusive,
    Increasing { field: &'a str },
}

pub(crate) struct KeyedRule<'a> {
    pub(super) demand: Demand<'a>,
    /// The spans of which the rule demands something: B of `before`, otherwise A.
    pub(super) subject: &'a Node,
    /// The spans that meet the demand: B of `leads_to`, and A of `before`.
    pub(super) partner: Option<&'a Node>,
    /// The parts of the key. Each names attributes or columns, separated by `|`. Without any, the key is the request.
    pub(super) by: Vec<&'a str>,
    pub(super) clock_uncertainty: Option<Duration>,
}

impl<'a> KeyedRule<'a> {
    /// Whether its key is a request with its jobs.
    pub(crate) fn is_by_request(&self) -> bool {
        matches!(self.demand, Demand::LeadsTo { .. }) && self.by.is_empty()
    }

    /// `None` if the call is no rule by key.
    pub(crate) fn parse(call: &'a Node) -> Result<Option<Self>, SyntaxError> {
        let name = name_of(call);
        let mut positional = Vec::new();
        let mut options = BTreeMap::new();
        for argument in arguments(call) {
            let Some(option) = name_of(argument).strip_suffix('=') else {
                positional.push(argument);
                continue;
            };
            if options.insert(option, argument).is_some() {
                return Err((argument.at, format!("`{option}` is given twice")));
            }
        }

        let usage = match name {
            "leads_to" => r#"("A", "B", by = "order.id", within = "30s")"#,
            "before" if !options.is_empty() => r#"("A", "B", by = "order.id")"#,
            "unique" | "exclusive" => r#"("A", by = "order.id")"#,
            "increasing" => r#"("A", "version", by = "order.id")"#,
            _ => return no_more(name, &options).map(|()| None),
        };
        let (demand, subject, partner) = match (name, &positional[..]) {
            ("leads_to", &[cause, effect]) => {
                let within_ns = options.remove("within").map(nanoseconds).transpose()?;
                let times = options.remove("times").map(count).transpose()?;
                (Demand::LeadsTo { within_ns, times }, cause, Some(effect))
            }
            ("before", &[earlier, later]) => (Demand::Before, later, Some(earlier)),
            ("unique", &[spans]) => (Demand::Unique, spans, None),
            ("exclusive", &[spans]) => (Demand::Exclusive, spans, None),
            ("increasing", &[spans, value]) => (Demand::Increasing { field: field(value)? }, spans, None),
            _ => return Err((call.at, format!("expected {name}{usage}"))),
        };

        let by = match options.remove("by") {
            Some(by) => arguments(by).iter().map(field).collect::<Result<_, _>>()?,
            None if name == "leads_to" => Vec::new(),
            None => return Err((call.at, format!("expected a key, as in {name}{usage}"))),
        };
        let uncertainty = if name == "unique" { None } else { options.remove("clock_uncertainty") };
        let clock_uncertainty = uncertainty.map(nanoseconds).transpose()?.map(Duration::from_nanos);
        no_more(name, &options)?;
        Ok(Some(Self { demand, subject, partner, by, clock_uncertainty }))
    }

    /// What messages count.
    pub(super) fn unit(&self) -> &'static str {
        if self.by.is_empty() { "trace" } else { "key" }
    }

    /// How messages name the subject.
    pub(super) fn subject_name(&self) -> String {
        label(self.subject, if matches!(self.demand, Demand::Before) { "second" } else { "first" })
    }

    pub(super) fn partner_name(&self) -> String {
        let position = if matches!(self.demand, Demand::Before) { "first" } else { "second" };
        self.partner.map(|partner| label(partner, position)).unwrap_or_default()
    }
}

fn label(spans: &Node, position: &str) -> String {
    match &spans.kind {
        NodeKind::Text(name) => format!("`{name}`"),
        _ => format!("span of the {position} condition"),
    }
}

fn no_more(name: &str, options: &BTreeMap<&str, &Node>) -> Result<(), SyntaxError> {
    options.first_key_value().map_or(Ok(()), |(option, node)| Err((node.at, format!("`{name}` takes no `{option}`"))))
}

fn field(node: &Node) -> Result<&str, SyntaxError> {
    match &node.kind {
        NodeKind::Text(names) if names.split('|').all(|name| !name.trim().is_empty()) => Ok(names),
        _ => Err((node.at, "expected the name of an attribute or a column, in quotes".to_owned())),
    }
}

fn nanoseconds(option: &Node) -> Result<u64, SyntaxError> {
    let value = if let [value] = arguments(option) { value } else { option };
    Ok(duration(value)?.round() as u64)
}

fn count(option: &Node) -> Result<usize, SyntaxError> {
    match arguments(option) {
        [Node { kind: NodeKind::Number(times, unit), .. }]
            if unit.is_empty() && *times >= 1.0 && times.fract() == 0.0 =>
        {
            Ok(*times as usize)
        }
        _ => Err((option.at, "expected a whole number from 1, as in times = 1".to_owned())),
    }
}
