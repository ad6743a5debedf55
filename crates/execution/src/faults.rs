//! The faults of the servers of a run.
//!
//! A fault looks like a lesser one from the outside: a server that is down loses its messages, and a paused or slow one gets
//! them late, and hears late from its disk. So the gravest are found first, and what they explain is no evidence for others.

use crate::execution::Execution;
use crate::fault::InferredFault;
use crate::messages::{Fate, Messages};
use crate::{go_on, links, outages, unrecorded, work};
use causet_checkers::budget::Stop;
use causet_checkers::order::Sort;

/// All faults, by their start. `None` if the work was stopped.
pub fn faults(execution: &Execution<'_>, stop: &Stop) -> Option<Vec<InferredFault>> {
    let mut messages = Messages::of(execution);
    go_on(stop)?;

    let pauses = outages::pauses(execution, &messages, outages::MIN_PAUSE);
    let mut faults = outages::downtimes(execution, &pauses);
    faults.extend(unrecorded::downtimes(execution));
    faults.extend(pauses);
    messages.set_aside(&faults);

    for fate in [Fate::Lost, Fate::Late] {
        let found = links::faults(execution, &messages, fate, stop)?;
        messages.set_aside(&found);
        faults.extend(found);
    }

    work::add_faults(execution, &mut faults);
    faults.retain(|fault| !outages::is_orderly(execution, fault));
    faults.order_by_number(|fault| fault.start);
    go_on(stop).map(|()| faults)
}
