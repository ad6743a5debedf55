//! `hot-key`: a key that receives most of the calls of an operation.

use crate::detect::prelude::*;
use causet_report::outcome::Quotation;
use causet_report::statistics::collected;
use causet_traces::calls::Databases;
use causet_traces::semconv;
use causet_traces::store::{Any, SpanStore, StoredSpan, Sym};
use std::collections::BTreeMap;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("hot-key", include_str!("../docs/hot-key.md")),
    thresholds: &[
        threshold("least-share", 0.5, "ratio", "Minimum share of the calls that have this key"),
        threshold("least-calls", 100.0, "calls", "Minimum number of calls with a key"),
        threshold("least-keys", 10.0, "keys", "Minimum number of different keys"),
        threshold("medium-share", 0.8, "ratio", "Minimum share of the calls for severity medium"),
    ],
    tally,
    reference: None,
    judge,
};

fn tally(view: &View<'_>, _: &Thresholds) -> Tally {
    let keys = Keys::new(view.store);
    let spans = view
        .store
        .classes()
        .select(view.store, |span| !keys.keys.is_empty() || keys.databases.is_key_value_store(span));
    let calls = spans.filter_map(|span| Some(((span.service(), span.name()), (span, keys.of(span)?))));
    let counts = collected(calls, |counts: &mut Counts, (span, key)| {
        counts.calls += 1;
        counts.keys.add(span, key);
    });
    Tally(counts.into_iter().map(|((service, name), counts)| (named(view.store, &[service, name]), counts)).collect())
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    let hot = |([service, operation, ..], counts): (&[String; 4], &Counts)| {
        let mut calls: BTreeMap<&str, u64> = BTreeMap::new();
        counts.keys.kept().for_each(|key| *calls.entry(key).or_default() += 1);
        let (key, most) = calls.iter().rev().max_by_key(|(_, calls)| **calls)?;
        let share = *most as f64 / counts.keys.kept().count() as f64;
        let is_hot = share >= thresholds.get("least-share")
            && counts.calls as f64 >= thresholds.get("least-calls")
            && calls.len() as f64 >= thresholds.get("least-keys");
        let affected = (share * counts.calls as f64).round() as u64;
        let found = Examples { count: affected, since: None, spans: counts.keys.examples(key, [service, operation]) };
        let severity = if share >= thresholds.get("medium-share") { Severity::Medium } else { Severity::Low };

        let key = Quotation { attribute: None, value: (*key).to_owned() };
        let title = format!("{:.0} % of {} calls have the key {key}", share * 100.0, counts.calls);
        let evidence = vec![evidence("share", share, "ratio"), evidence("calls", counts.calls as f64, "spans")];
        let counts = Counts { found, ..Counts::default() };
        is_hot.then(|| Finding {
            quotations: vec![key],
            ..finding(&DETECTOR, [service, operation], &counts, (severity, title, evidence))
        })
    };
    tally.0.iter().filter_map(hot).collect()
}

/// Attributes with the key of a call.
const KEYS: [&[&str]; 2] = [&["causet.op.key"], semconv::MESSAGE_KEY];

/// The attributes that are read, as symbols of a store.
struct Keys {
    keys: Vec<Sym>,
    databases: Databases,
}

impl Keys {
    fn new(store: &SpanStore) -> Self {
        Self { keys: store.keys(&KEYS.concat()), databases: Databases::new(store) }
    }

    fn of<'a>(&self, span: StoredSpan<'a>) -> Option<&'a str> {
        let stated = match self.keys.iter().find_map(|key| span.attribute(*key)) {
            Some(Any::Str(key)) => Some(span.store().text(key)),
            _ => None,
        };
        stated.or_else(|| {
            // A function and a key: `GET user:17`.
            let mut words = self.databases.command(span)?.split_whitespace();
            match &*words.next()?.to_ascii_uppercase() {
                // The name of a script and the number of its keys come first.
                "EVALSHA" | "EVALSHA_RO" | "FCALL" | "FCALL_RO" => {
                    words.nth(1).filter(|keys| *keys != "0").and(words.next())
                }
                "EVAL" | "EVAL_RO" => None,
                _ => words.next(),
            }
        })
    }
}
