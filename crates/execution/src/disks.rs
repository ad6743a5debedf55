//! Finds slow disks, from the time between a write and its becoming durable.

use crate::execution::{Act, EventId, Execution, MILLISECOND, Party};
use crate::fault::{Ailment, InferredFault};
use crate::messages::MOMENT;
use crate::percentile;
use causet_checkers::order::Sort;
use std::collections::BTreeMap;

/// A slow disk takes this multiple of the usual time, and of the time that the others take meanwhile.
const FACTOR: i64 = 5;
/// Any disk has a slow write now and then.
const MIN_WRITES: usize = 4;

#[derive(Clone, Copy)]
pub(crate) struct Write {
    pub server: Party,
    pub persist: EventId,
    pub start: i64,
    pub end: i64,
}

impl Write {
    pub(crate) fn duration(&self) -> i64 {
        self.end - self.start
    }
}

/// The writes that became durable, by their start.
pub(crate) struct Writes {
    all: Vec<Write>,
    usual_time: i64,
}

impl Writes {
    pub(crate) fn of(execution: &Execution<'_>) -> Self {
        let durable = execution.events.iter().filter(|event| event.act == Act::Durable);
        let mut all: Vec<Write> = durable
            .filter_map(|event| {
                let persist = event.peer?;
                Some(Write { server: event.node, persist, start: execution.time(persist), end: event.time })
            })
            .collect();
        all.order_by_number(|write| write.start);
        Self { usual_time: percentile(all.iter().map(Write::duration), 50).unwrap_or(0), all }
    }

    /// The series of writes of one server that took a multiple of the usual time.
    pub(crate) fn slow_series(&self, factor: i64) -> Vec<Vec<Write>> {
        let patience = self.usual_time.saturating_mul(factor).saturating_add(MILLISECOND);
        let mut series: Vec<Vec<Write>> = Vec::new();
        let mut open: BTreeMap<Party, usize> = BTreeMap::new();
        for write in &self.all {
            if write.duration() > patience {
                let at = *open.entry(write.server).or_insert(series.len());
                series.resize_with(series.len().max(at + 1), Vec::new);
                series[at].push(*write);
            } else if write.duration() <= patience / 2 {
                open.remove(&write.server);
            }
        }
        series
    }
}

/// The slow disks. A server that is paused or slow only notices late that a write is done.
pub(crate) fn faults(execution: &Execution<'_>, known: &[InferredFault]) -> Vec<InferredFault> {
    let writes = Writes::of(execution);
    let is_explained = |write: &Write| {
        let mut own = known.iter().filter(|fault| fault.server == write.server);
        own.any(|fault| {
            matches!(fault.ailment, Ailment::Paused | Ailment::Slow)
                && fault.overlaps(write.start - MOMENT, write.end + MOMENT)
        })
    };

    let fault = |mut series: Vec<Write>| {
        series.retain(|write| !is_explained(write));
        let (first, last) = (series.first()?, series.last()?);
        let time = percentile(series.iter().map(Write::duration), 50)?;

        // Servers on one machine share its disk, and none of them is at fault if that is busy.
        let later = &writes.all[writes.all.partition_point(|write| write.start < first.start)..];
        let others =
            later.iter().take_while(|write| write.start <= last.start).filter(|write| write.server != first.server);
        let stands_out = percentile(others.map(Write::duration), 50).is_none_or(|theirs| time / FACTOR >= theirs);

        (series.len() >= MIN_WRITES && last.start - first.start >= MOMENT && stands_out).then(|| InferredFault {
            affected: series.iter().map(|write| write.persist).collect(),
            time,
            usual_time: writes.usual_time,
            ..InferredFault::new(Ailment::SlowDisk, first.server, first.persist, first.start, Some(last.end))
        })
    };
    writes.slow_series(FACTOR).into_iter().filter_map(fault).collect()
}
