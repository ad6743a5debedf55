//! The modules of the inner crates that have earlier names: each is re-exported whole, with deprecated aliases beside it.
//! `docs/reference/upgrading.md` lists the successors of the types that were removed.

/// Raft, Paxos and the other included systems, each with its invariants and known bugs.
pub mod algorithms {
    pub use causet_systems::algorithms::*;

    /// What several systems share.
    pub mod common {
        pub use causet_systems::algorithms::common::*;

        // A trait can't have an alias, and the compiler does not warn about a deprecated re-export.
        #[deprecated = "use `causet::algorithms::common::ClientMessage`"]
        pub use crate::algorithms::common::ClientMessage as KvMessage;

        aliases! {
            Entry<P> = algorithms::common::LogEntry<P>;
            KvClient<M, R> = algorithms::common::SessionClient<M, R>;
            Segment<P> = algorithms::common::ChannelPiece<P>;
            Taken<T> = algorithms::common::Reassembled<T>;
        }
    }
}

/// Happens-before between spans: the graph, exact events, vector clocks and clock offsets.
pub mod causal {
    pub use causet_traces::causal::*;

    #[doc(hidden)]
    #[deprecated = "use `causet::calls`, `causet::latency` or `causet::overview`"]
    pub use crate::{
        calls::{Failures, Family, Peers, linked_spans},
        latency::{CriticalPaths, PathSegment, critical_path, self_times},
        overview::{LinksOfTrace, links_of_trace, missing_links, overview, overview_of, timeline, waterfall},
    };

    aliases! {
        Answer = causal::RelationAnswer;
        Problem = causal::TraceProblem;
        Segment = causal::PathSegment;
    }
}

/// Detectors: what is wrong in a group of traces, alone or compared with a reference.
pub mod detect {
    pub use causet_traces::detect::*;

    aliases! {
        Knob = detect::Threshold;
        Knobs = detect::Thresholds;
    }
}

/// File formats: bytes to spans or operations, and back.
pub mod formats {
    pub use causet_formats::{
        ALL, Format, HEAD, HistoryMapping, Ignored, InputLimits, KeyMode, ReadOptions, Reading, Skip, Skipped, Source,
        SpanMapping, UnknownFields, Writes, by_id, export_request, journal, json_text, json_value, log_regex,
        recognise, sidenotes,
    };
    #[doc(hidden)]
    pub use causet_formats::{UNNAMED_PROCESS, bodies, proposed_mapping, traces};

    /// Finds, unpacks and recognizes inputs.
    pub mod input {
        pub use causet_formats::input::*;

        aliases! {
            Place = formats::input::InputPlace;
            Stream = formats::input::RotatedStream;
        }
    }
}

/// The interface between an algorithm and its environment: inputs in, effects out.
pub mod node {
    pub use causet_systems::node::*;

    aliases! {
        About = node::SystemInfo;
        Clocks = node::NodeClocks;
        Damage = node::codec::Damage;
        Input<M, R> = node::NodeInput<M, R>;
        Knob = node::SystemOption;
        Name = node::NodeName;
        Operation = node::ClientOperation;
        Outcome = node::Response;
    }

    /// What travels with a message.
    pub mod envelope {
        pub use causet_systems::node::envelope::*;

        aliases! {
            Context = node::envelope::MessageContext;
        }
    }
}

/// The report as plain data: verdicts, findings, counterexamples.
pub mod outcome {
    pub use causet_report::outcome::*;

    aliases! {
        Because = outcome::Reason;
        Counterexample = outcome::Violation;
        Exemplar = outcome::SpanRef;
        Fault = outcome::FaultDuring;
        Input = outcome::InputAccount;
        Operation = outcome::ViolatingOperation;
        TraceSpan = outcome::SpanRef;
        Wrong = outcome::RunFailure;
    }
}

/// A deterministic simulator: virtual time, network, disks and faults, determined by one seed.
pub mod sim {
    pub use causet_systems::sim::*;

    aliases! {
        Attempt = node::Attempt;
        Config = sim::SimConfig;
        Link = sim::LinkState;
        Performed = node::Performed;
        Plan<'a> = sim::FaultPlan<'a>;
    }

    /// The earlier place of [`crate::node::record`].
    pub mod record {
        aliases! {
            About = node::record::EventDetail;
            EventId = node::record::RecordedId;
            EventKind = node::record::RecordedKind;
            EventRow = node::record::EventRow;
            Lane = node::record::Incarnation;
            Recorder = node::record::Recorder;
            Recording = node::record::Recording;
            SpanKind = node::record::SpanRole;
            SpanRow = node::record::SpanRow;
        }
    }
}

/// The span store: all OTLP span data, in columns.
pub mod store {
    pub use causet_traces::store::*;

    aliases! {
        Kind = store::SpanKind;
        Link = store::SpanLink;
        Pair = store::Attribute;
        SpanRef<'a> = store::StoredSpan<'a>;
    }

    /// Reads and writes tables as Parquet.
    pub mod frames {
        pub use causet_traces::store::frames::*;

        aliases! {
            Table = store::frames::ColumnTable<'static>;
        }
    }
}

/// W3C Trace Context: the headers that carry a trace from one service to the next.
pub mod trace_context {
    pub use causet_traces::trace_context::*;

    aliases! {
        Level = trace_context::KeyRules;
        Malformed = trace_context::MalformedHeader;
    }
}
