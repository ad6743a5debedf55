//! Known bugs of logical clocks and of causal broadcast. Each omits one rule.

use crate::algorithms::common::known_bugs;

known_bugs! { "clocks"
    VECTOR_NOT_MERGED = "vector-not-merged.txt" {
        summary: "a receiver does not merge the vector of the message into its own",
        rule: "the vector of a receive is the maximum of both vectors, plus one for the receiver",
        anomaly: "events look concurrent although one happened before the other",
        source: "Mattern (1989), §4",
    }
    LAMPORT_NOT_MAX = "lamport-not-max.txt" {
        summary: "a receive adds one to the receiver's Lamport clock, and ignores the clock of the message",
        rule: "the clock of a receive is the maximum of both clocks, plus one",
        anomaly: "a receive has a lower Lamport clock than its send",
        source: "Lamport (1978), implementation rule 2b",
    }
    CLOCK_NOT_PERSISTED = "clock-not-persisted.txt" {
        summary: "a restarted node starts its clock from zero, although it uses data from before the restart",
        rule: "events that depend on saved data have a later clock than the event that saved it",
        anomaly: "events after a restart look concurrent with events that they depend on",
        source: "a classic",
    }
    DELIVER_ON_RECEIPT = "deliver-on-receipt.txt" {
        summary: "a message is delivered as soon as it is the sender's next one",
        rule: "a message is delivered after all messages that its sender had delivered before it",
        anomaly: "a response is delivered before the question",
        source: "Birman, Schiper, Stephenson (1991), §5.1",
    }
}
