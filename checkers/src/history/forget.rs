//! Takes wrong results out of a history, so that a check can find what they hide. That never adds a violation.

use super::{Action, History, OPEN, Status, Value, parts, ties};

impl History {
    /// Forgets the outcomes of some successful operations, as if they had timed out.
    #[doc(hidden)]
    pub fn forget_outcomes(&mut self, indices: impl IntoIterator<Item = u32>) {
        for index in indices {
            let operation = &mut self.all[index as usize];
            if operation.status == Status::Ok {
                operation.status = Status::Info;
                operation.output = Value::Nil;
                operation.ret = OPEN;
                self.pending += 1;
                if let Some((_, ret)) = self.times.get_mut(index as usize) {
                    *ret = OPEN;
                }
            }
        }
        self.plain = false;
        self.line_order = ties::LineOrderCache::default();
        self.read_steps_again();
    }

    /// Forgets what some listings or transactions have read of these keys, and keeps the rest of their results. Returns whether
    /// there was such a read.
    #[doc(hidden)]
    pub fn forget_reads(&mut self, indices: &[u32], keys: &[Value]) -> bool {
        let mut has_changed = false;
        for &index in indices {
            if self.operation(index).status != Status::Ok {
                continue;
            }

            match self.function(index as usize) {
                "list" | "multi-get" => {
                    let known = self.forgotten.entry(index).or_default();
                    let count = known.len();
                    known.extend(keys.iter().cloned());
                    has_changed |= known.len() > count;
                }
                "txn" => {
                    let operation = &mut self.all[index as usize];
                    has_changed |= remove_reads(&mut operation.output, keys);
                    remove_reads(&mut operation.input, keys);
                }
                _ => {}
            }
        }

        if has_changed {
            self.read_steps_again();
        }
        has_changed
    }

    /// Gives an operation that is no transaction another function or other values. Its times and its status stay.
    pub(crate) fn restate(&mut self, index: u32, function: u32, input: Value, output: Value) {
        let operation = &mut self.all[index as usize];
        operation.function = function;
        operation.input = input;
        operation.output = output;
    }

    /// The keys for which the result of a listing or a `multi-get` says nothing.
    pub(crate) fn forgotten_keys(&self, index: u32) -> impl Iterator<Item = &Value> {
        self.forgotten.get(&index).into_iter().flatten()
    }
}

/// Returns whether the steps had a read of one of the keys.
fn remove_reads(steps: &mut Value, keys: &[Value]) -> bool {
    let is_wrong = |step: &Value| matches!(parts(step), Some((Action::Read, key, _)) if keys.contains(key));
    let all = steps.as_list().unwrap_or_default();
    if !all.iter().any(is_wrong) {
        return false;
    }

    *steps = Value::list(all.iter().filter(|step| !is_wrong(step)).cloned());
    true
}
