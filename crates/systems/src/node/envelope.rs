//! The context that travels with a message: the sender's span and logical clocks.
//!
//! On the wire, a message is two consecutive frames of the [`codec`]: this context and the message itself. The receiver
//! takes the parent or the link of its span from the context, and merges the clocks into its own. A run without a
//! recording sends no context.

use super::codec::{self, Damage};
use super::{Bytes, Stamp};
use causet_traces::trace_context::{KeyRules, PASSED_ON, TraceParent, read_headers};

/// The context of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageContext {
    /// The span that sent the message.
    pub parent: TraceParent,
    /// The `tracestate`, which is passed on unchanged.
    pub state: String,
    /// The sender's own clocks at the send.
    pub stamp: Stamp,
}

/// `traceparent` and `tracestate` in their standard form, then the clocks.
type Wire<'a> = (&'a str, &'a str, Stamp);

/// The frame of a context.
pub fn encode(parent: &TraceParent, state: &str, stamp: &Stamp) -> Bytes {
    let traceparent = parent.format();
    let traceparent = std::str::from_utf8(&traceparent).unwrap_or_default();
    codec::encode(&(traceparent, state, stamp)).into()
}

impl MessageContext {
    /// Reads a frame. A malformed `tracestate` is dropped; `known` is one that was already validated.
    ///
    /// # Errors
    /// The context is malformed. The receiver then begins a new trace and counts a local event.
    pub fn decode(frame: &[u8], known: &str) -> Result<Self, Damage> {
        let ((traceparent, tracestate, stamp), _) = codec::decode::<Wire<'_>>(frame)?;
        if tracestate == known {
            let parent = TraceParent::parse(traceparent).map_err(|_| Damage::Corrupt)?;
            return Ok(Self { parent, state: known.to_owned(), stamp });
        }
        let headers = [("traceparent", traceparent), ("tracestate", tracestate)];
        let (parent, state) = read_headers(&headers, KeyRules::Two).ok_or(Damage::Corrupt)?;
        Ok(Self { parent, state: state.format(PASSED_ON), stamp })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_traces::trace_context::Flags;

    #[test]
    fn a_context_comes_back_and_damage_is_noticed() {
        let parent = TraceParent { trace_id: 7 << 100, parent_id: 9, flags: Flags::SAMPLED };
        let stamp = Stamp { lamport: 300, vector: vec![(0, 4), (7, 1 << 40)] };
        let frame = encode(&parent, "causet=seed:1", &stamp);
        let context = MessageContext { parent, state: "causet=seed:1".to_owned(), stamp: stamp.clone() };
        assert_eq!(MessageContext::decode(&frame, ""), Ok(context.clone()));
        assert_eq!(
            MessageContext::decode(&encode(&parent, "a=1,a=2", &stamp), ""),
            Ok(MessageContext { state: String::new(), ..context })
        );
        for bit in 0..frame.len() * 8 {
            let mut bad = frame.to_vec();
            bad[bit / 8] ^= 1 << (bit % 8);
            assert!(MessageContext::decode(&bad, "").is_err(), "bit {bit}");
        }
        let zero = TraceParent { trace_id: 0, ..parent };
        assert_eq!(MessageContext::decode(&encode(&zero, "", &stamp), ""), Err(Damage::Corrupt));
    }
}
