//! The calls of a mapped history that have not returned.

use super::cells::brief;
use causet_checkers::history::Value;
use foldhash::HashMap;
use std::collections::BTreeMap;

#[derive(Clone)]
pub(super) struct Call {
    pub process: String,
    pub lane: usize,
    /// The recorder's name of the operation.
    pub name: String,
}

#[derive(Default)]
pub(super) struct PendingCalls {
    /// By their id or else their process, and by their process: each may number its own.
    calls: HashMap<Value, BTreeMap<String, Call>>,
    /// Whether two processes have had pending calls with the same id.
    shares_ids: bool,
    /// By process: which of its lanes have a pending call. Calls with ids may overlap, and each lane is a process.
    lanes: HashMap<String, Vec<bool>>,
}

impl PendingCalls {
    /// Returns the lane of the call.
    pub(super) fn begin(&mut self, id: Option<&Value>, process: &str, name: &str) -> Result<usize, String> {
        let calls = self.calls.entry(id.cloned().unwrap_or_else(|| Value::str(process))).or_default();
        let mut lane = 0;
        if let Some(id) = id {
            if calls.contains_key(process) {
                return Err(format!("a second call with the id {}", brief(id)));
            }
            let lanes = self.lanes.entry(process.to_owned()).or_default();
            lane = lanes.iter().position(|is_busy| !is_busy).unwrap_or(lanes.len());
            lanes.resize(lanes.len().max(lane + 1), false);
            lanes[lane] = true;
        }
        calls.insert(process.to_owned(), Call { process: process.to_owned(), lane, name: name.to_owned() });
        self.shares_ids |= calls.len() > 1;
        Ok(lane)
    }

    /// The call that a return ends. Unless processes share ids, it may be that of another process.
    pub(super) fn end(&mut self, id: Option<&Value>, process: Option<&str>) -> Result<Option<Call>, String> {
        let Some(id) = id else {
            // The call stays, so that a surplus response without a name is recognized as one.
            return Ok(process.and_then(|process| self.calls.get(&Value::str(process))?.get(process)).cloned());
        };
        let calls = self
            .calls
            .get_mut(id)
            .ok_or_else(|| format!("a return of the call {}, which is not pending", brief(id)))?;
        let call = match self.shares_ids {
            true => process.and_then(|process| calls.remove(process)),
            false => calls.pop_first().map(|(_, call)| call),
        };
        let call = call.ok_or_else(|| {
            format!("processes share ids, and this return names none whose call {} is pending", brief(id))
        })?;
        if calls.is_empty() {
            self.calls.remove(id);
        }
        if let Some(lanes) = self.lanes.get_mut(&call.process) {
            lanes[call.lane] = false;
        }
        Ok(Some(call))
    }
}
