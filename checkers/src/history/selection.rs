//! Some operations of a history as a history of their own, with their places in the input and all that is known of the recording.

use super::{History, OPEN, Operation, Status, Value};
use std::collections::BTreeMap;

/// How an operation enters a [selection](History::select).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Selected {
    /// With its response.
    Whole,
    /// As if its outcome were unknown: it may take effect at any time after its call, or never.
    Pending,
    Omitted,
}

impl History {
    /// The selected operations, in their order. The clocks of the history must be exact.
    pub(crate) fn select(&self, selection: impl Fn(usize) -> Selected) -> Self {
        let mut part = Self {
            initial: self.initial.clone(),
            unstated: self.unstated,
            begins_late: self.begins_late,
            recording: self.recording.clone(),
            is_sampled: self.is_sampled,
            plain: self.plain,
            has_whole_values: self.has_whole_values,
            ..Self::default()
        };
        let mut functions = BTreeMap::new();
        let mut processes = BTreeMap::new();

        let mut numbers = vec![0; self.all.len()];
        self.by_call().zip(1..).for_each(|(index, number)| numbers[index] = number);

        for (index, recorded) in self.all.iter().enumerate() {
            let mut times = self.time_ns(index);
            let mut operation = match selection(index) {
                Selected::Omitted => continue,
                Selected::Pending if recorded.status == Status::Fail => continue,
                Selected::Pending => {
                    // A process ends with an operation of unknown outcome, but this client continues.
                    let name = format!("{} (operation {})", self.process(index), numbers[index]);
                    let process = part.add_process(&name, false);
                    times = times.map(|(call, _)| (call, OPEN));
                    Operation { process, output: Value::Nil, ret: OPEN, status: Status::Info, ..recorded.clone() }
                }
                Selected::Whole => {
                    let add = || part.add_process(self.process(index), !self.orders_ties(recorded.process));
                    Operation { process: *processes.entry(recorded.process).or_insert_with(add), ..recorded.clone() }
                }
            };
            let add = || part.functions.push(self.function(index).into());
            operation.function = *functions.entry(recorded.function).or_insert_with(add);

            part.failed += usize::from(operation.status == Status::Fail);
            part.pending += usize::from(operation.status == Status::Info);
            part.all.push(operation);
            part.times.extend(times);
            part.positions.extend(self.positions.get(index));
            part.fields.extend(self.fields.get(index).cloned());
        }

        part.read_steps_again();
        part
    }

    fn add_process(&mut self, name: &str, is_inferred: bool) -> u32 {
        self.inferred.push(is_inferred);
        self.processes.push(name.into())
    }
}
