//! How spans are related, defined by the order of their events.
//!
//! Two events are ordered or concurrent. A span is a sequence of events, so two spans can also overlap (Lamport, "On
//! interprocess communication", 1986): `a` *precedes* `b` if all events of `a` are before all of `b`, that is, the last
//! of `a` before the first of `b`; and `a` *can affect* `b` if some event of `a` is before some event of `b`, that is,
//! the first of `a` before the last of `b`.

/// The events that are compared as a unit: all events of a span, or a single event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Extent {
    /// The position of the span.
    pub span: usize,
    /// The first event.
    pub first: u32,
    /// The last event.
    pub last: u32,
    /// Whether the span has no recorded end, so that events after the last one may be missing.
    pub open: bool,
}

/// Whether one event is before another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Truth {
    Yes,
    No,
    Unknown,
}

/// How two extents are related.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Standing {
    Before,
    After,
    /// Neither precedes the other, but one can affect the other.
    Overlapping,
    Concurrent,
    Equal,
    Unknown,
}

words! { Standing:
    Before = "before", After = "after", Overlapping = "overlapping", Concurrent = "concurrent", Equal = "equal",
    Unknown = "unknown",
}

/// How `a` is related to `b`. `before` says whether one event is before another; it is only called for the first and
/// last events of the two.
pub(super) fn stand(a: Extent, b: Extent, before: impl Fn(u32, u32) -> Truth) -> Standing {
    use Truth::{No, Unknown, Yes};
    let whole = |x: Extent, y: Extent| match before(x.last, y.first) {
        Yes if x.open => Unknown,
        truth => truth,
    };
    if a == b {
        return Standing::Equal;
    }
    let (a_whole, b_whole) = (whole(a, b), whole(b, a));
    if a_whole == Yes {
        return Standing::Before;
    }
    if b_whole == Yes {
        return Standing::After;
    }
    let (a_affects, b_affects) = (before(a.first, b.last), before(b.first, a.last));
    // An extent without an event after any event of the other may still precede it as a whole.
    let may_be_whole = (a_whole == Unknown && b_affects != Yes) || (b_whole == Unknown && a_affects != Yes);
    match (a_affects, b_affects) {
        (Yes, _) | (_, Yes) if may_be_whole => Standing::Unknown,
        (Yes, _) | (_, Yes) => Standing::Overlapping,
        (No, No) => Standing::Concurrent,
        _ => Standing::Unknown,
    }
}
