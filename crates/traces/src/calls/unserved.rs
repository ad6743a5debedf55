//! Calls for which no server recorded a span, because it was down or records none.
//!
//! The counts of several groups of traces can be merged in any order.

use super::Family;
use super::conventions::is_loopback;
use crate::store::{SpanKind, SpanStore, StoredSpan, Sym};
use causet_checkers::order::Sort;
use causet_report::outcome::Dependency;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// By address.
#[derive(Default, Serialize, Deserialize)]
pub struct UnservedCalls(BTreeMap<String, Address>);

#[derive(Default, Serialize, Deserialize)]
struct Address {
    /// What reports call it, if no service answers there.
    name: String,
    /// The services that have answered other calls to it.
    servers: BTreeSet<String>,
    by_caller: BTreeMap<String, Count>,
}

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct Count {
    calls: u64,
    errors: u64,
}

impl Count {
    fn add(&mut self, other: Self) {
        self.calls += other.calls;
        self.errors += other.errors;
    }
}

impl UnservedCalls {
    /// Those of the selected client spans. O(spans).
    pub fn of(store: &SpanStore, family: &Family, is_selected: impl Fn(StoredSpan<'_>) -> bool) -> Self {
        let (calls, addresses) = (family.reduced(store), family.addresses(store));
        let weights = super::SpanWeights::new(store);
        let mut answered: BTreeSet<(usize, Sym)> = BTreeSet::new();
        let mut unserved: BTreeMap<(usize, Sym), Count> = BTreeMap::new();
        for call in store.iter().filter(|span| span.kind() == SpanKind::Client && !calls.is_inner(*span)) {
            let address = addresses.number(call);
            if address == 0 {
                continue;
            }

            if let Some(child) = calls.children_of(call).next() {
                answered.insert((address, child.service()));
            } else if is_selected(call) {
                let calls = weights.count(call);
                let count = Count { calls, errors: if call.has_failed() { calls } else { 0 } };
                unserved.entry((address, call.service())).or_default().add(count);
            }
        }

        let mut all = Self::default();
        for (number, server) in answered {
            all.0.entry(addresses.texts()[number].clone()).or_default().servers.insert(store.text(server).to_owned());
        }
        for ((number, caller), count) in unserved {
            let (text, host) = (&addresses.texts()[number], store.text(addresses.host(number)));
            let address = all.0.entry(text.clone()).or_default();
            address.name = if is_loopback(host) { text.clone() } else { host.to_owned() };
            address.by_caller.insert(store.text(caller).to_owned(), count);
        }
        all
    }

    pub fn merge(&mut self, other: Self) {
        for (text, mut theirs) in other.0 {
            let ours = self.0.entry(text).or_default();
            ours.servers.append(&mut theirs.servers);
            if ours.name.is_empty() {
                ours.name = theirs.name;
            }
            for (caller, count) in theirs.by_caller {
                ours.by_caller.entry(caller).or_default().add(count);
            }
        }
    }

    /// Adds the failed calls to the table of calls between services. A peer without spans gets a row only if calls to it
    /// failed, and then with all its calls.
    pub fn add_to(self, rows: &mut Vec<Dependency>) {
        let mut added: BTreeMap<[&String; 2], Count> = BTreeMap::new();
        for Address { name, servers, by_caller } in self.0.values() {
            let callee = servers.first().filter(|_| servers.len() == 1).unwrap_or(name);
            for (caller, count) in by_caller.iter().filter(|(caller, _)| *caller != callee) {
                // A successful call to a known server has only lost its child.
                let calls = if servers.is_empty() { count.calls } else { count.errors };
                added.entry([caller, callee]).or_default().add(Count { calls, ..*count });
            }
        }
        added.retain(|_, count| count.errors > 0);

        for row in rows.iter_mut() {
            let ends = [&row.caller, &row.callee];
            let Some(count) = added.get(&ends).copied() else { continue };
            row.calls += count.calls;
            row.errors += count.errors;
        }

        let known: BTreeSet<[&String; 2]> = rows.iter().map(|row| [&row.caller, &row.callee]).collect();
        let new = added.iter().filter(|(ends, _)| !known.contains(*ends)).map(|([caller, callee], count)| Dependency {
            caller: (*caller).clone(),
            callee: (*callee).clone(),
            calls: count.calls,
            errors: count.errors,
            ..Dependency::default()
        });
        let new: Vec<Dependency> = new.collect();
        rows.extend(new);
        rows.order_by_number(|row| std::cmp::Reverse(row.calls));
    }
}
