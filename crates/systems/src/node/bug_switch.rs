//! Tells whether a step ran the code of the known bug, and can switch the bug off for one step.
//!
//! A node asks its own copy of [`Setup`](super::Setup), which the host can't reach, so the switch belongs to the
//! thread. It is only set while the host runs a step.

use std::cell::Cell;

#[derive(Clone, Copy, Default)]
struct Switch {
    is_off: bool,
    was_asked: bool,
}

thread_local! {
    static SWITCH: Cell<Switch> = const { Cell::new(Switch { is_off: false, was_asked: false }) };
}

/// Whether the enabled bug acts now.
pub(super) fn acts() -> bool {
    let switch = SWITCH.get();
    SWITCH.set(Switch { was_asked: true, ..switch });
    !switch.is_off
}

/// Runs a step. Also returns whether it took a branch of the bug.
pub(super) fn during<T>(is_off: bool, step: impl FnOnce() -> T) -> (T, bool) {
    SWITCH.set(Switch { is_off, was_asked: false });
    let result = step();
    (result, SWITCH.take().was_asked && !is_off)
}
