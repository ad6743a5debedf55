//! The modules of the inner crates that have earlier names: their exports, with deprecated aliases beside them.
//! `docs/upgrading.md` lists the successors of the types that were removed.
//!
//! The files beside this one have released types that can't gain a field, and convert them to the inner ones.

pub mod config;
pub(crate) mod plan;
pub(crate) mod verbs;

/// Raft, Paxos and the other included systems, each with its invariants and known bugs.
pub mod algorithms {
    // The registry declares a module for each system.
    pub use causet_systems::algorithms::*;

    use causet_systems::algorithms::ALL as CURRENT;
    use causet_systems::node::System;

    /// All systems. Raft is [`raft::SYSTEM`], whose nodes a program can downcast to [`raft::Server`].
    pub static ALL: &[&dyn System] = &{
        // Raft comes first.
        let mut all: [&dyn System; CURRENT.len()] = [&raft::SYSTEM; CURRENT.len()];
        let mut at = 1;
        while at < all.len() {
            all[at] = CURRENT[at];
            at += 1;
        }
        all
    };

    /// The system with this id.
    pub fn by_id(id: &str) -> Option<&'static dyn System> {
        ALL.iter().copied().find(|system| system.about().entry.id == id)
    }

    /// What several systems share.
    pub mod common {
        pub use causet_systems::algorithms::common::{
            APPEND, AUDITS, Agreement, Applied, Ask, Balances, Ballot, BankAudit, BankClient, BankMessage, BankOrder,
            BankPart, BankRecord, BankReply, BankRequest, BankStep, Books, CHECKPOINT_AFTER, CLOCK_RATIO, Channel,
            ChannelPiece, ClientMessage, Command, Datum, ExactlyOnce, Executed, Incoming, Index, Kv, LEADER, Ledger,
            Log, LogEntry, MIXED, MOST_UNCOMMITTED, Outgoing, PIECE, Payload, Piece, Prepared, Proposals, READS,
            Reader, Reassembled, Reply, Request, Result, SNAPSHOT_AFTER, SessionClient, StateMachine, Store, TOLERATED,
            TOLERATED_WITH_BLOBS, TOLERATED_WITH_MEMBERSHIP, TRANSFERS, Term, TransactionId, Waiting, Wire, Write,
            admit, agreed, answer, enough, lease, perform, reconfigure, redirect,
        };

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
    #[doc(hidden)]
    pub use causet_traces::causal::before;
    pub use causet_traces::causal::{
        At, CausalGraph, CausalOutline, ClockKind, ClockOffsets, Comparer, Diagnosis, Disagreement, EdgeKind, EventId,
        EventKind, ExactEdge, ExactEdges, ExactEvent, ExactKind, ExactOrder, Id, Lane, Relation, RelationAnswer,
        RestsOn, ServiceClocks, SpanDisagreement, SpanDisagreements, SpanOrder, TraceProblem, UnknownPairs,
        are_of_starts, disagreements, has_recorded_clocks, place, span_disagreements, span_ref,
    };

    /// ```
    /// # use causet::causal::VectorClock;
    /// let (mut shop, mut bank) = (VectorClock::new(), VectorClock::new());
    /// shop.tick("shop");
    /// bank.tick("bank");
    /// assert_eq!(shop.partial_cmp(&bank), None);
    ///
    /// // The bank receives a message from the shop.
    /// bank.merge(&shop);
    /// bank.tick("bank");
    /// assert!(shop < bank);
    /// assert_eq!(bank.get("bank"), 2);
    /// ```
    pub use causet_traces::causal::VectorClock;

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
    pub use causet_analyses::detect::{
        ALL, CONSENSUS_TERMS, ConsensusTerm, Detector, ReferenceTally, Settings, Tallies, Tally, Threshold, Thresholds,
        View, by_id, consensus_services, detect, rank,
    };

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
        pub use causet_formats::input::{
            HIDDEN, IgnoreRules, InputPlace, Loaded, Loading, RotatedStream, again, continuation, expand, is_backend,
            is_compressed, is_damaged_part_of_store, jepsen_run, load, load_all, not_a_glob, recorded,
        };

        aliases! {
            Place = formats::input::InputPlace;
            Stream = formats::input::RotatedStream;
        }
    }
}

/// The gate: judges traces and histories by the checks and expectations of `causet.toml`.
pub mod gate {
    pub use causet_gate::judge::judge;
    pub use causet_gate::{DOCUMENTATION, Expression, complete, contradictions, parse};

    aliases! {
        Expectation = gate::Expression;
    }

    /// The baseline: known problems, which do not fail the gate.
    pub mod baseline {
        pub use causet_gate::baseline::*;

        aliases! {
            Baseline = gate::baseline::KnownIssues;
            Entry = outcome::Issue;
        }
    }

    /// Evaluates an expectation.
    pub mod judge {
        pub use causet_gate::judge::*;

        aliases! {
            Expectation = gate::judge::Expression;
            Wrong = gate::judge::SyntaxError;
        }
    }

    /// The rules of `[extract]`.
    pub mod rules {
        pub use crate::compat::plan::rules;
    }

    /// `[[suppress]]`: accepted problems, each with a reason and optionally an expiry date.
    pub mod suppress {
        pub use crate::compat::plan::{apply, suppressions};
        pub use causet_gate::suppress::Suppression;
    }

    /// The grammar of expectations.
    pub mod syntax {
        pub use causet_gate::syntax::*;

        aliases! {
            Kind = gate::syntax::NodeKind;
            Wrong = gate::syntax::SyntaxError;
        }
    }
}

/// The laboratory: runs algorithms in the simulator, checks the results and writes them to files.
pub mod lab {
    pub use causet_lab::*;

    aliases! {
        Failure = lab::FailedSeed;
        Found = lab::SearchResult;
        Kind = lab::JudgedBy;
    }
}

/// The interface between an algorithm and its environment: inputs in, effects out.
pub mod node {
    pub use causet_systems::node::{
        Algorithm, Allowed, AnyNode, AnyWatch, Attempt, Barrier, Broken, Bytes, Carries, ClientOperation, ClockRules,
        Cluster, Draw, Effect, Effects, Field, Hand, MILLISECOND, Mutant, NoWatch, NodeClocks, NodeId, NodeInput,
        NodeName, Note, Operations, PANIC, Part, Performed, Process, Promise, Quorum, Random, Recovered, Response,
        Role, Setup, SpanToken, Stamp, System, SystemInfo, SystemOption, Timer, Values, Watch, Workload, broken, codec,
        guarded, host, is_guarded, majority, merge, never_successful, record,
    };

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
        pub use causet_systems::node::envelope::{MessageContext, encode};

        aliases! {
            Context = node::envelope::MessageContext;
        }
    }
}

/// The report as plain data: verdicts, findings, counterexamples.
pub mod outcome {
    pub use causet_report::compat::{
        Analysis, Bottleneck, Expectation, Finding, FullReport, Gap, Gate, Report, Tables, Waterfall, WaterfallRow,
    };
    pub use causet_report::outcome::{
        Answer, Aspect, CallChange, CallStats, CausalSummary, Certainty, ChangeKind, Changes, CheckResult,
        Circumstances, Comparison, Concurrent, Confidence, Dependency, Difference, Distinction, EMPTY_FOLDER,
        EMPTY_RUN, ErrorCount, Evidence, Evidenced, ExactSummary, ExcerptEvent, ExcerptMessage, ExcerptNode, Excuse,
        ExcuseKind, ExhaustiveRun, Exhibits, Extent, FaultCoverage, FaultDuring, FaultSummary, FaultWindow, FilterFlag,
        Filtered, HandlerStep, Ignored, Impact, InputAccount, InputError, InputState, Interval, Issue, LabReport,
        LevelAnswer, LinkDirection, LiveRun, Measured, Mechanism, MessageCounts, MissingFact, Misstep, MutantRow,
        OperationStats, OperationStatus, OperationValue, Order, Pair, Pairs, PathStep, Place, Position, ProblemCount,
        QueryRow, Race, RaceCoverage, RaceExample, RaceKind, RaceRequest, RaceStep, Reason, Remark, RemarkKind, Repair,
        RootCause, RunCoverage, RunExcerpt, RunFailure, RunInterval, ScheduleSize, ScriptRun, ScriptStep, SeedFailure,
        SeedSearch, ServerCoverage, Severity, ShownHistory, ShownKey, ShownMoment, ShownOperation, ShownSpan,
        ShownTrace, ShrunkRun, Simulation, Skip, Skipped, SlowTrace, SpanEvent, SpanRef, Speedup, StableLatencies,
        Step, StoryLine, Summary, Sweep, SweepRow, TestChange, TestChangeKind, TimeWindow, TimedEvent, Timeline,
        TraceGroup, UnexaminedStatement, Unjudged, Unknown, UnreadField, UnreadKind, Value, ValueHolder,
        ViolatingOperation, Violation, Warning, WaterfallLink, Why, WhyBasis, WhyStep, distinct, fingerprint,
        nearest_to_marks, path_from,
    };
    pub use causet_report::outcome::{Conclusion, DiskChange, LogLine, ViolationPeriod};
    pub use causet_report::outcome::{MatchingTrace, SelectionValue};
    pub use causet_report::outcome::{
        PairCoverage, PairOutcome, ProvokedLine, ProvokedPair, ProvokedRace, ProvokedRequest, RowDifference,
        RowDifferenceKind,
    };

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

/// An overview of some traces: the tables that `analyze` shows.
pub mod overview {
    use causet_report::compat::{Analysis, Waterfall};
    use causet_traces::causal::CausalOutline;
    use causet_traces::store::{SpanStore, StoredSpan};

    pub use causet_analyses::overview::*;

    /// The overview of a store. O(n log n).
    pub fn overview(store: &SpanStore, graph: &CausalOutline) -> Analysis {
        causet_analyses::overview::overview(store, graph).into()
    }

    /// The overview of the selected spans of a store: totals, operations, and the calls from or to them. Slowest traces and
    /// the causal order are those of the whole store. O(n log n).
    pub fn overview_of(store: &SpanStore, graph: &CausalOutline, asked: &dyn Fn(StoredSpan<'_>) -> bool) -> Analysis {
        causet_analyses::overview::overview_of(store, graph, asked).into()
    }

    /// The waterfall of a store that has one trace. O(n log n).
    pub fn waterfall(store: &SpanStore, graph: &CausalOutline, links: LinksOfTrace) -> Waterfall {
        causet_analyses::overview::waterfall(store, graph, links).into()
    }
}

/// Finds the service that is the likely cause of what changed.
pub mod root_cause {
    use causet_report::compat::{Analysis, edit};
    use causet_traces::calls::Family;
    use causet_traces::store::SpanStore;

    pub use causet_analyses::root_cause::*;

    /// Adds the suspected root causes to the analysis of a store. Without normal traffic, it compares the traces with each other:
    /// periods, instances, and bad requests with good ones. It adds nothing if none of these differ. A warm-up is no cause, but a
    /// finding.
    pub fn compare(store: &SpanStore, family: &Family, normal: Option<&Traffic>, analysis: &mut Analysis) {
        edit(analysis, |analysis| causet_analyses::root_cause::compare(store, family, normal, analysis));
    }
}

/// A deterministic simulator: virtual time, network, disks and faults, determined by one seed.
pub mod sim {
    pub use causet_systems::sim::{
        Act, Conditions, Cue, Disk, DiskCondition, End, FaultPlan, FaultRecord, LONGEST, LinkState, Load, MILLISECOND,
        NodeCondition, PlannedOperation, Recording, Run, SECOND, Schedule, SimConfig, Tape, Variation, When, Window,
        WindowId, ambushes, dense, faults, simulate, vary,
    };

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
    pub use causet_traces::store::{
        Any, Attribute, Attributes, BytesId, Drawing, DrawnEdge, Event, EventName, FlameStacks, Flames, Lists,
        NewEvent, NewLink, NewResource, NewScope, NewSpan, OUTLINE_RULES, OmittedLogs, OrderedEvent, Outlet,
        OutlineBuilder, Packed, Part, PositionUnit, Progress, ReadPosition, Resource, ResourceId, Rows, Scope, ScopeId,
        Slice, Slicer, SpanId, SpanKind, SpanLink, SpanLog, SpanLogs, SpanStore, StatusCode, StoreBuilder, StoreMark,
        StoredSpan, Strings, Sym, Synopsis, attribute_keys, repair, trace_key,
    };

    aliases! {
        Kind = store::SpanKind;
        Link = store::SpanLink;
        Pair = store::Attribute;
        SpanRef<'a> = store::StoredSpan<'a>;
    }

    /// Reads and writes tables as Parquet.
    pub mod frames {
        pub use causet_traces::store::frames::{
            Column, ColumnTable, PagedColumn, guarded, has_columns, is_caught, limit_threads, read_parquet,
            write_parquet, write_parquet_with,
        };

        aliases! {
            Table = store::frames::ColumnTable<'static>;
        }
    }
}

/// W3C Trace Context: the headers that carry a trace from one service to the next.
pub mod trace_context {
    pub use causet_traces::trace_context::{
        Flags, KeyRules, MOST_MEMBERS, MalformedHeader, PASSED_ON, TRACEPARENT, TraceParent, TraceState, not_zero,
        read_headers,
    };

    aliases! {
        Level = trace_context::KeyRules;
        Malformed = trace_context::MalformedHeader;
    }
}
