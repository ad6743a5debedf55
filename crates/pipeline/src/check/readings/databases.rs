//! Services that use the same key of Redis without naming their database. Each may have selected its own, unless one has read a
//! value that only the other wrote.

use super::{Alternative, Reading, Source, holds_or_may_hold};
use causet_checkers::Doubt;
use causet_checkers::history::{History, Status, Value};
use causet_checkers::order::NameGroups;
use causet_report::outcome::{Answer, CheckResult};
use std::collections::{BTreeMap, BTreeSet};

pub(super) struct Separate;

impl Reading for Separate {
    fn doubt(&self) -> Doubt {
        Doubt::UnnamedDatabase
    }

    fn alternative(&self, history: &History, _: &Source<'_>) -> Option<Alternative> {
        BTreeSet::from_iter(history.recording().services.values()).iter().nth(1)?;
        let groups = sharing_services(history);
        let group = |index: usize| Some(groups.of(service(history, index)?));

        // The first group to use a key keeps it, and the others get their own.
        let mut owners: BTreeMap<Value, &str> = BTreeMap::new();
        let mut recording = history.recording().clone();
        let mut is_different = false;
        let separate = history.with_each_operation(|index, operation| {
            let Some(group) = group(index).filter(|_| history.is_cache_key(&operation.key)) else { return };
            if *owners.entry(operation.key.clone()).or_insert(group) == group {
                return;
            }

            let own = Value::list([operation.key.clone(), Value::str(group)]);
            if let Some(losses) = history.recording().losses_by_key.get(&operation.key) {
                recording.losses_by_key.entry(own.clone()).or_insert_with(|| losses.clone());
            }
            recording.cache_keys.extend((!recording.is_cache).then(|| own.clone()));
            (operation.key, is_different) = (own, true);
        });
        is_different.then(|| separate.recorded(recording).into())
    }

    fn restore_keys(&self, result: &mut CheckResult) {
        for key in result.counterexamples.iter_mut().filter_map(|example| example.partition.as_mut()) {
            if let Some((plain, _service)) = key.as_pair() {
                *key = plain.clone().into();
            }
        }
    }

    fn hint(&self, _: Answer, other: Answer) -> String {
        let otherwise = holds_or_may_hold(other);
        format!("it is violated if the services use the same database, and {otherwise} if each has its own")
    }
}

fn service(history: &History, index: usize) -> Option<&str> {
    history.recording().services.get(history.process(index)).map(|service| &**service)
}

/// The services that are known to share a database.
fn sharing_services(history: &History) -> NameGroups {
    let of_function = |function: &'static str| {
        let all =
            history.operations().iter().enumerate().filter(move |(index, _)| history.function(*index) == function);
        all.filter_map(|(index, operation)| Some((service(history, index)?, operation)))
    };

    // By key and value: when each service first began to write it.
    let mut writers: BTreeMap<[&Value; 2], BTreeMap<&str, i64>> = BTreeMap::new();
    for (service, write) in of_function("put") {
        let first = writers.entry([&write.key, &write.input]).or_default().entry(service).or_insert(write.call);
        *first = write.call.min(*first);
    }

    let mut groups = NameGroups::default();
    for (reader, read) in of_function("get").filter(|(_, read)| read.status == Status::Ok) {
        let only = writers.get(&[&read.key, &read.output]).filter(|writers| writers.len() == 1);
        // A service that had the value before this write has it from elsewhere.
        if let Some((writer, _)) = only.and_then(BTreeMap::first_key_value).filter(|(_, call)| **call <= read.ret) {
            groups.join(writer, reader);
        }
    }
    groups
}
