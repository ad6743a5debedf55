//! Detectors of faults in the traces themselves: lost context, missing spans, wrong clocks.

pub(super) mod broken_propagation;
pub(super) mod clock_disagreement;
pub(super) mod clock_skew;
pub(super) mod orphan_spans;
pub(super) mod ragged_end;
