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
    /// The latest call of each process, if calls have no ids.
    latest: HashMap<String, Call>,
    /// By their id, and by their process: each may number its own.
    calls: HashMap<Value, BTreeMap<String, Call>>,
    /// Whether two processes have had pending calls with the same id.
    shares_ids: bool,
    /// By process: which of its lanes have a pending call. Calls with ids may overlap, and each lane is a process.
    lanes: HashMap<String, Vec<bool>>,
}

impl PendingCalls {
    /// Returns the lane of the call.
    pub(super) fn begin(&mut self, id: Option<&Value>, process: &str, name: &str) -> Result<usize, String> {
        let call = |lane| Call { process: process.to_owned(), lane, name: name.to_owned() };
        let Some(id) = id else {
            self.latest.insert(process.to_owned(), call(0));
            return Ok(0);
        };
        let calls = self.calls.entry(id.clone()).or_default();
        if calls.contains_key(process) {
            return Err(format!("a second call with the id {}", brief(id)));
        }

        let lanes = self.lanes.entry(process.to_owned()).or_default();
        let lane = lanes.iter().position(|is_busy| !is_busy).unwrap_or(lanes.len());
        lanes.resize(lanes.len().max(lane + 1), false);
        lanes[lane] = true;
        calls.insert(process.to_owned(), call(lane));
        self.shares_ids |= calls.len() > 1;
        Ok(lane)
    }

    /// Notes that a process has made a later call than those that began here.
    #[inline]
    pub(super) fn supersede(&mut self, process: &str) {
        if !self.latest.is_empty() {
            self.latest.remove(process);
        }
    }

    pub(super) fn has_latest(&self, process: &str) -> bool {
        self.latest.contains_key(process)
    }

    /// The call that a return ends. Unless processes share ids, it may be that of another process.
    pub(super) fn end(&mut self, id: Option<&Value>, process: Option<&str>) -> Result<Option<Call>, String> {
        let Some(id) = id else {
            // The call stays, so that a surplus response without a name is recognized as one.
            return Ok(process.and_then(|process| self.latest.get(process)).cloned());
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
