//! A few operations as a history of their own, to recheck a counterexample.

use super::{History, OPEN, Operation, Status, Value};
use std::collections::{BTreeMap, BTreeSet};

impl History {
    /// The operations at these indices, in the order of the history. Names keep their numbers. What is only for display is
    /// dropped, and transactions need [`History::with_steps`].
    pub(crate) fn only(&self, indices: impl IntoIterator<Item = u32>) -> Self {
        let Self { processes, slack, inferred, .. } = self;
        Self {
            processes: processes.clone(),
            slack: slack.clone(),
            inferred: inferred.clone(),
            ..self.without_processes(indices)
        }
    }

    fn without_processes(&self, indices: impl IntoIterator<Item = u32>) -> Self {
        let indices = BTreeSet::from_iter(indices);
        let all: Vec<Operation> = indices.iter().map(|&index| self.operation(index).clone()).collect();
        let commands = indices.iter().filter(|_| self.has_commands());
        let forgotten = (0..).zip(&indices).filter_map(|(at, index)| Some((at, self.forgotten.get(index)?.clone())));
        Self {
            forgotten: forgotten.collect(),
            fields: commands.map(|&index| self.fields(index as usize).clone()).collect(),
            failed: all.iter().filter(|operation| operation.status == Status::Fail).count(),
            pending: all.iter().filter(|operation| operation.status != Status::Fail && operation.ret == OPEN).count(),
            all,
            functions: self.functions.clone(),
            initial: self.initial.clone(),
            unstated: self.unstated,
            ..Self::default()
        }
    }

    /// Like [`History::only`], but with the start of the whole history and only its own processes, which are numbered anew.
    pub(crate) fn part(&self, indices: &[u32]) -> Self {
        let mut part = self.without_processes(indices.iter().copied());
        part.begins_late = self.begins_late;
        part.recording = self.recording.of_keys(part.all.iter().map(|operation| &operation.key));

        let mut numbers = BTreeMap::new();
        for Operation { process, .. } in &mut part.all {
            *process = *numbers.entry(*process).or_insert_with(|| {
                part.slack.extend(self.slack.get(*process as usize));
                part.inferred.extend(self.inferred.get(*process as usize));
                part.processes.push(self.processes.get(*process).into())
            });
        }
        part
    }

    /// Turns each `read` of a set into the question whether it `contains` one member.
    pub(crate) fn with_reads_of_member(mut self, member: &Value) -> Self {
        let Some(read) = self.functions.find("read") else { return self };
        let contains = self.functions.find("contains").unwrap_or_else(|| self.functions.push("contains".into()));
        for operation in self.all.iter_mut().filter(|operation| operation.function == read) {
            if operation.status == Status::Ok {
                operation.output = Value::Bool(operation.output.as_list().is_some_and(|all| all.contains(member)));
            }
            (operation.function, operation.input) = (contains, member.clone());
        }
        self
    }

    /// Lets a process of its own call one operation of a [part](History::part), no later than `call`.
    pub(crate) fn with_call(mut self, index: usize, call: i64) -> Self {
        let operation = &mut self.all[index];
        operation.call = operation.call.min(call);
        operation.process = self.processes.push("earlier".into());
        self.inferred.extend(self.inferred.first().map(|_| false));
        self.slack.extend(self.slack.first().map(|_| 0));
        self
    }

    /// Puts operations that are concurrent with all others before those of [`History::only`]. Each has its own process.
    pub(crate) fn after_pending(mut self, count: usize) -> Self {
        let Some(first) = self.all.iter().min_by_key(|operation| operation.call) else { return self };
        let pending =
            Operation { input: Value::Nil, output: Value::Nil, ret: OPEN, status: Status::Info, ..first.clone() };

        let processes = (0..count).map(|number| self.processes.push(format!("pending {number}").into()));
        self.all.splice(..0, processes.map(|process| Operation { process, ..pending.clone() }));
        self.pending += count;
        if !self.inferred.is_empty() {
            self.inferred.resize(self.processes.len(), false);
        }
        self
    }
}
