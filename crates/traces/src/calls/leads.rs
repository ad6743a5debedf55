//! Whether other calls corroborate the clock skew that a presumed reply needs.
//!
//! A server span that lies 2 s after its call either ran late, or has a clock with a *lead* of 2 s. A lead shows in every call
//! between the two clocks, so one prompt request refutes it. Calls that look like timeouts vouch for nothing, since a repeated test
//! repeats its delays. Nor do concurrent calls vouch for each other, since one stall delays them all.

use crate::store::{ClockId, StoredSpan};
use foldhash::HashMap;

/// Each of two clocks may truncate its times to milliseconds.
pub(super) const TRUNCATION_NS: i128 = 2_000_000;

/// The two ends of a call.
#[derive(Clone, Copy)]
pub(super) struct Exchange<'a> {
    pub client: StoredSpan<'a>,
    pub server: StoredSpan<'a>,
}

impl Exchange<'_> {
    fn clocks(self) -> [ClockId; 2] {
        [self.client, self.server].map(|span| span.process_identity().clock)
    }

    /// With a greater lead, the request would have arrived before it was sent.
    pub(super) fn max_lead(self) -> i128 {
        i128::from(self.server.start()) - i128::from(self.client.start())
    }

    /// The least lead with which the server started before the call ended.
    pub(super) fn lead_to_start(self) -> i128 {
        i128::from(self.server.start()) - i128::from(self.client.end())
    }

    /// The least lead with which the server ended before the call did.
    pub(super) fn lead_to_end(self) -> i128 {
        i128::from(self.server.end().max(self.server.start())) - i128::from(self.client.end())
    }
}

/// By the clocks of a client and a server: what their calls show.
pub(super) struct Leads(HashMap<[ClockId; 2], Lead>);

struct Lead {
    most: i128,
    /// The greatest lead that a witness needs.
    least: Option<i128>,
    /// Of the witnesses that need a positive lead, by the client's clock.
    first_end: u64,
    last_start: u64,
}

impl Leads {
    /// A *witness* is an answered call that does not look like a timeout.
    pub(super) fn new<'a>(calls: &[Exchange<'a>], is_witness: impl Fn(Exchange<'a>) -> bool) -> Self {
        let mut leads: HashMap<_, Lead> = HashMap::default();
        for call in calls {
            let first = Lead { most: call.max_lead(), least: None, first_end: u64::MAX, last_start: 0 };
            let lead = leads.entry(call.clocks()).or_insert(first);
            lead.most = lead.most.min(call.max_lead());
        }

        for call in calls.iter().filter(|call| is_witness(**call)) {
            let needed = call.lead_to_end().min(call.max_lead());
            let Some(lead) = leads.get_mut(&call.clocks()).filter(|lead| needed <= lead.most + TRUNCATION_NS) else {
                continue;
            };

            lead.least = lead.least.max(Some(needed));
            if needed > 0 {
                lead.first_end = lead.first_end.min(call.client.end());
                lead.last_start = lead.last_start.max(call.client.start());
            }
        }
        Self(leads)
    }

    /// Whether other calls show the lead that this one needs. If it looks like a timeout, they must show all of that lead.
    pub(super) fn corroborate(&self, call: Exchange<'_>, needed: i128, looks_like_timeout: bool) -> bool {
        let [from, to] = call.clocks();
        let needed = needed - TRUNCATION_NS;
        let Some(lead) = self.0.get(&[from, to]).filter(|lead| from != to && needed <= lead.most) else { return false };

        // A request in the other direction arrived that long before it was sent.
        if self.0.get(&[to, from]).is_some_and(|back| needed <= -back.most) {
            return true;
        }

        if looks_like_timeout {
            lead.least.is_some_and(|least| needed <= least)
        } else {
            lead.first_end < call.client.start() || lead.last_start > call.client.end()
        }
    }
}
