//! The earlier names of public types that were renamed or moved. Each module here is re-exported by the module whose
//! names it keeps. `docs/compatibility.md` lists the successors of the types that were removed.

/// Defines deprecated aliases: `Old<T> = path::to::New<T>`, with the path from the root of the crate.
macro_rules! aliases {
    ($($old:ident $(<$($parameter:tt),+>)? = $module:ident $(:: $segment:ident)+ $(<$($argument:tt),+>)?;)+) => {$(
        #[doc = concat!("An earlier name of [`crate::", stringify!($module) $(, "::", stringify!($segment))+, "`].")]
        #[deprecated = concat!("use `causet::", stringify!($module) $(, "::", stringify!($segment))+, "`")]
        pub type $old $(<$($parameter),+>)? = crate::$module $(:: $segment)+ $(<$($argument),+>)?;
    )+};
}

pub mod algorithms_common {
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

pub mod causal {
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

pub mod config {
    aliases! {
        Detector = config::DetectorConfig;
        Key = config::KeyOption;
        Kind = config::SpanKindName;
        Level = outcome::Severity;
        Rule = config::RuleConfig;
        Shrink = config::ShrinkOption;
    }
}

pub mod detect {
    aliases! {
        Knob = detect::Threshold;
        Knobs = detect::Thresholds;
    }
}

pub mod formats_input {
    aliases! {
        Place = formats::input::InputPlace;
        Stream = formats::input::RotatedStream;
    }
}

pub mod gate {
    aliases! {
        Expectation = gate::Expression;
    }
}

pub mod gate_baseline {
    aliases! {
        Baseline = gate::baseline::KnownIssues;
        Entry = outcome::Issue;
    }
}

pub mod gate_judge {
    aliases! {
        Expectation = gate::judge::Expression;
        Wrong = gate::judge::SyntaxError;
    }
}

pub mod gate_syntax {
    aliases! {
        Kind = gate::syntax::NodeKind;
        Wrong = gate::syntax::SyntaxError;
    }
}

pub mod lab {
    aliases! {
        Failure = lab::FailedSeed;
        Found = lab::SearchResult;
        Kind = lab::JudgedBy;
    }
}

pub mod node {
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
}

pub mod node_envelope {
    aliases! {
        Context = node::envelope::MessageContext;
    }
}

pub mod outcome {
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

pub mod sim {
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

pub mod store {
    aliases! {
        Kind = store::SpanKind;
        Link = store::SpanLink;
        Pair = store::Attribute;
        SpanRef<'a> = store::StoredSpan<'a>;
    }
}

pub mod store_frames {
    aliases! {
        Table = store::frames::ColumnTable<'static>;
    }
}

pub mod trace_context {
    aliases! {
        Level = trace_context::KeyRules;
        Malformed = trace_context::MalformedHeader;
    }
}
