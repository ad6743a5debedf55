//! Detectors: find problems in traces. Each detector is one file and one line in [`ALL`].
//!
//! A detector counts what it needs in a group of complete traces ([`Detector::tally`]) and then judges the counts
//! ([`Detector::judge`]). Tallies can be merged, so the findings are the same for one file, for parts of it that were
//! read separately, and for the windows of a live stream. Traces that link to each other, that record exact events of the
//! same run, or in which the nodes of one consensus system take part, must be in the same group.
//!
//! The detectors of `errors` and `latency` see a trace reduced to its visits and calls, but for `repeated-tool-call`: tools run inside
//! of a process. Those of `instrumentation` are about the spans themselves, and those of `consensus` about their events.

mod consensus;
mod consensus_terms;
mod errors;
mod group;
mod instrumentation;
mod latency;
mod outage;
mod pairs;
mod servers;
mod settings;
mod tally;
mod unexamined;

pub use consensus_terms::{CONSENSUS_TERMS, ConsensusTerm};
pub use outage::{Availability, OUTAGE, Outage};
pub use servers::{FAULTY_SERVER, KnownLeaders, add_server_findings, blame_servers};
pub use settings::{Settings, Threshold, Thresholds};
pub use tally::Tally;
pub use unexamined::Unexamined;

use causet_checkers::budget::Stop;
use causet_checkers::order::Sort;
use causet_report::outcome::Finding;
use causet_report::outcome::{ServerAccount, Severity, SpanRef};
use causet_report::registry::Entry;
use causet_traces::calls::{Account, Call, CallTable, Family, Identity, Operation};
use causet_traces::causal::CausalOutline;
use causet_traces::store::{SpanStore, StoredSpan, Watermark};
use consensus::Cluster;
use rayon::prelude::*;
use serde::{Deserialize, Serialize};
use servers::{DividedCluster, Members, Run};
use settings::threshold;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use tally::Period;

/// What detectors need.
mod prelude {
    pub(super) use super::group::*;
    pub(super) use super::tally::*;
    pub(super) use super::{Detector, Finding, Tally, Thresholds, View, threshold};
    pub(super) use causet_report::outcome::{Evidence, Severity};
    pub(super) use causet_report::registry::Entry;
}

/// All detectors, in the order in which they run.
pub static ALL: &[Detector] = &[
    errors::error_status::DETECTOR,
    latency::high_latency::DETECTOR,
    errors::retry_storm::DETECTOR,
    latency::n_plus_one::DETECTOR,
    errors::timeout::DETECTOR,
    errors::wasted_work::DETECTOR,
    errors::exception_cascade::DETECTOR,
    latency::queueing::DETECTOR,
    latency::cold_start::DETECTOR,
    latency::sequential_calls::DETECTOR,
    latency::concurrency_limit::DETECTOR,
    latency::fan_out::DETECTOR,
    latency::cyclic_calls::DETECTOR,
    latency::hot_key::DETECTOR,
    latency::repeated_tool_call::DETECTOR,
    consensus::two_leaders::DETECTOR,
    consensus::stale_leader_reads::DETECTOR,
    consensus::commit_stall::DETECTOR,
    consensus::leader_flapping::DETECTOR,
    consensus::election_storm::DETECTOR,
    consensus::slow_follower::DETECTOR,
    instrumentation::orphan_spans::DETECTOR,
    instrumentation::broken_propagation::DETECTOR,
    instrumentation::clock_skew::DETECTOR,
    instrumentation::clock_disagreement::DETECTOR,
];

/// A group of complete traces.
#[derive(Clone)]
pub struct View<'a> {
    store: &'a SpanStore,
    graph: &'a CausalOutline,
    /// The visits and calls.
    reduced: &'a Family,
    table: &'a CallTable,
    /// With all peers together.
    operations: Vec<OperationSpans>,
    /// By class of the table: the position of its operation among those.
    operation_of: Vec<u32>,
    clusters: Vec<Cluster>,
    is_cluster: bool,
    /// The run of a cluster, unless the work was stopped.
    run: Option<Arc<Run<'a>>>,
    stop: Stop,
    /// Whether the tallies are judged without being merged. Then they omit the operations that can't have a finding.
    is_final: bool,
    watermark: Watermark,
}

/// How many spans an operation has, and when they started.
#[derive(Clone, Copy)]
struct OperationSpans {
    operation: Operation,
    count: u64,
    period: Period,
}

impl<'a> View<'a> {
    /// Collects what several detectors need. O(spans). The search for faulty servers ends when `stop` is raised.
    pub fn until(store: &'a SpanStore, graph: &'a CausalOutline, settings: &Settings, stop: &Stop) -> Self {
        let table = graph.family().table(store);
        let mut operations = Vec::new();
        let mut numbers = foldhash::HashMap::default();
        let operation_of = table.classes().decide(store, |span| {
            *numbers.entry(Operation::of(span)).or_insert_with_key(|&operation| {
                operations.push(OperationSpans { operation, count: 0, period: Period::default() });
                operations.len() as u32 - 1
            })
        });
        for span in store.iter() {
            let spans = &mut operations[operation_of[span] as usize];
            spans.count += 1;
            spans.period.add(span);
        }

        let clusters = consensus::clusters(store, settings);
        let is_cluster = Run::is_cluster(store, graph.family(), !clusters.is_empty());
        Self {
            store,
            graph,
            reduced: graph.family().reduced(store),
            table,
            operations,
            operation_of: operation_of.into_values(),
            is_cluster,
            run: is_cluster.then(|| Run::of(store, graph.family(), !clusters.is_empty(), stop)).flatten().map(Arc::new),
            stop: stop.clone(),
            clusters,
            is_final: false,
            watermark: store.watermark(),
        }
    }

    /// Says whether these are all traces, so that their tallies will not be merged or used as a reference.
    #[must_use]
    pub fn of_all_traces(self, is_final: bool) -> Self {
        Self { is_final, ..self }
    }

    /// Says that all spans have been exported, so that those which are missing at the end count too.
    #[must_use]
    pub fn of_finished_traces(self) -> Self {
        Self { watermark: Watermark::FINISHED, ..self }
    }

    fn operation(&self, span: StoredSpan<'_>) -> usize {
        self.operation_of[self.table.classes().of(span)] as usize
    }

    /// Whether the operation of a span may have so many spans, here or together with other traces.
    fn may_have(&self, span: StoredSpan<'_>, spans: f64) -> bool {
        !self.is_final || self.operations[self.operation(span)].count as f64 >= spans
    }

    /// A time in a span, on a clock that agrees with the causal order if the traces are those of a cluster.
    fn aligned(&self, span: u32, time: u64) -> u64 {
        self.run.as_ref().map_or(time, |run| run.aligned(span as usize, time))
    }

    fn account(&self) -> &'a Account {
        self.graph.family().account(self.store)
    }

    fn identity(&self, span: u32) -> Identity {
        self.graph.family().identity(self.store.span(span as usize))
    }

    fn has_failed(&self, span: u32) -> bool {
        self.reduced.has_failed(self.store.span(span as usize))
    }

    /// The calls to other processes that a span has made.
    fn calls_by(&self, caller: StoredSpan<'a>) -> impl Iterator<Item = Call<'a>> + use<'a> {
        let calls = self.reduced;
        calls.children_of(caller).filter_map(move |callee| Call::to(callee, calls))
    }

    /// The spans that have failed themselves.
    fn failed(&self) -> impl Iterator<Item = StoredSpan<'a>> + use<'a> {
        let store = self.store;
        store.failed_spans().ones().map(move |span| store.span(span))
    }
}

/// The services whose instances are the nodes of a consensus system.
pub fn consensus_services(store: &SpanStore, settings: &Settings) -> Vec<String> {
    consensus::clusters(store, settings).iter().map(|cluster| store.text(cluster.service).to_owned()).collect()
}

/// What happened to the servers, if a store has all traces of a cluster. [`Tallies`] have this too.
pub fn server_account(store: &SpanStore, family: &Family, settings: &Settings) -> Option<ServerAccount> {
    Tallies::of_servers(store, family, settings, true, &Stop::default()).servers
}

/// The rules that causet.toml can configure.
pub fn rules() -> impl Iterator<Item = &'static str> + Clone {
    ALL.iter().map(|detector| detector.entry.id).chain([FAULTY_SERVER.id, OUTAGE.id])
}

/// Finds one kind of problem.
pub struct Detector {
    /// Its registry entry.
    pub entry: Entry,
    /// Its thresholds, with their defaults.
    pub thresholds: &'static [Threshold],
    /// Counts what `judge` needs. Only tallies made with the same thresholds can be merged.
    pub tally: fn(&View<'_>, &Thresholds) -> Tally,
    /// Counts what `judge` needs of the selected spans in normal operation. Most detectors use no reference.
    pub reference: Option<ReferenceTally>,
    /// The findings of a tally, compared with that of normal operation, which is empty without a reference.
    pub judge: fn(&Tally, &Tally, &Thresholds) -> Vec<Finding>,
}

/// Counts the spans of a store that are selected by position.
pub type ReferenceTally = fn(&SpanStore, &Family, &dyn Fn(usize) -> bool) -> Tally;

/// The detector with this id.
pub fn by_id(id: &str) -> Option<&'static Detector> {
    ALL.iter().find(|detector| detector.entry.id == id)
}

/// The tallies of all detectors for a group of complete traces. Only the same version reads their serialized form.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Tallies {
    by_detector: Vec<Tally>,
    /// The traces of a cluster are in one group, so at most one of the merged tallies has this.
    servers: Option<ServerAccount>,
    /// What is known of a cluster whose traces were in several groups all the same.
    divided: DividedCluster,
    /// The instances of the services outside a cluster.
    members: Option<Members>,
    /// The servers of a cluster that have no spans.
    unrecorded: BTreeSet<Unexamined>,
    /// Whether the search for faulty servers was stopped.
    is_cut_short: bool,
    unexamined: BTreeSet<Unexamined>,
    leaders: KnownLeaders,
    availability: Availability,
    /// The watermark, if spans seem to be missing after it.
    ragged_end: Option<Watermark>,
}

impl Tallies {
    /// Makes the tallies of all detectors.
    pub fn new(view: &View<'_>, settings: &Settings) -> Self {
        let (servers, by_detector) = rayon::join(
            || {
                let mut members = Members::of(view.store, view.reduced, view.is_final);
                members.exclude(view.run.as_ref().map(|run| run.examined_services()).unwrap_or_default());
                let cluster = view
                    .is_cluster
                    .then(|| Self::of_run(view.run.as_deref(), &view.clusters, view.is_final, &view.stop));
                let availability = Availability::of(view.store, view.graph.family(), view.is_final);
                Self { members: Some(members), availability, ..cluster.unwrap_or_default() }
            },
            || ALL.par_iter().map(|detector| (detector.tally)(view, &settings.of(detector))).collect(),
        );
        let leaders = KnownLeaders::among(view.store, &view.clusters, |_| true);
        let ragged_end = instrumentation::ragged_end::is_ragged(view).then_some(view.watermark);
        Self { by_detector, leaders, ragged_end, ..servers }
    }

    /// Only what happened to the servers of a cluster. With `is_final`, the store has all traces.
    pub fn of_servers(store: &SpanStore, family: &Family, settings: &Settings, is_final: bool, stop: &Stop) -> Self {
        let clusters = consensus::clusters(store, settings);
        if !Run::is_cluster(store, family, !clusters.is_empty()) {
            return Self::default();
        }
        Self::of_run(Run::of(store, family, !clusters.is_empty(), stop).as_ref(), &clusters, is_final, stop)
    }

    fn of_run(run: Option<&Run<'_>>, clusters: &[Cluster], is_final: bool, stop: &Stop) -> Self {
        let account = run.and_then(|run| servers::account(run, clusters, stop));
        let mut tallies = Self { is_cut_short: account.is_none() && stop.raised().is_some(), ..Self::default() };
        let Some(run) = run else { return tallies };

        tallies
            .unrecorded
            .extend(account.as_ref().and_then(|account| servers::unrecorded_servers(run, &account.faults)));
        if is_final || run.stays_together {
            tallies.servers = account;
        } else {
            tallies.divided = DividedCluster::of_group(account);
            tallies.unexamined.insert(DividedCluster::unexamined());
        }
        tallies
    }

    /// What the detectors did not examine.
    pub fn unexamined(&self) -> impl Iterator<Item = &Unexamined> {
        self.unexamined.iter()
    }

    /// The servers whose faults the traces cannot show. Unless these faults are `asked_for`, only those whose spans stop.
    pub fn unexamined_servers(&self, asked_for: bool) -> Vec<Unexamined> {
        let mut parts = Vec::from_iter(self.members.as_ref().and_then(Members::departures));
        if asked_for {
            parts.extend(self.members.as_ref().and_then(Members::blind_spot));
            parts.extend(self.unrecorded.iter().cloned());
        }
        parts
    }

    /// What happened to the servers of a cluster, together with the dead members of other services.
    pub fn all_servers(&self) -> Option<ServerAccount> {
        let members = self.members.as_ref().and_then(Members::account);
        self.servers().cloned().into_iter().chain(members).reduce(|mut cluster, members| {
            cluster.lanes.retain(|lane| members.lanes.iter().all(|other| other.service != lane.service));
            cluster.lanes.extend(members.lanes);
            cluster.faults.extend(members.faults);
            cluster
        })
    }

    /// Whether a limit ended the search for faulty servers.
    pub fn is_cut_short(&self) -> bool {
        self.is_cut_short
    }

    /// The time from which on missing spans were not judged, if any seem to be missing there.
    pub fn ragged_end(&self) -> Option<Watermark> {
        self.ragged_end
    }

    /// When the calls to each address succeeded.
    pub fn availability(&self) -> &Availability {
        &self.availability
    }

    /// The servers that led in these traces.
    pub fn leaders(&self) -> &KnownLeaders {
        &self.leaders
    }

    /// What happened to the servers, if the traces are those of a cluster.
    pub fn servers(&self) -> Option<&ServerAccount> {
        self.servers.as_ref().or(self.divided.account.as_ref())
    }

    /// Makes tallies of traces in normal operation, for use as a reference; `counts` selects spans by position. Any
    /// tallies can be used as a reference, but these are faster to make, because they do not need the causal order.
    pub fn reference(store: &SpanStore, family: &Family, counts: impl Fn(usize) -> bool) -> Self {
        let reference = |detector: &Detector| detector.reference.map(|reference| reference(store, family, &counts));
        Self {
            by_detector: ALL.iter().map(|detector| reference(detector).unwrap_or_default()).collect(),
            ..Self::of_leaders(store, &counts)
        }
    }

    /// The part of a reference that the faults of servers need.
    pub fn of_leaders(store: &SpanStore, counts: impl Fn(usize) -> bool) -> Self {
        Self { leaders: KnownLeaders::of(store, counts), ..Self::default() }
    }

    /// Merges the tallies of other traces, which must have been made with the same settings.
    pub fn merge(&mut self, other: Self) {
        if self.servers.is_some() && other.servers.is_some() {
            self.unexamined.insert(DividedCluster::unexamined());
        }
        self.unexamined.extend(other.unexamined);
        self.unrecorded.extend(other.unrecorded);
        self.is_cut_short |= other.is_cut_short;
        self.ragged_end = self.ragged_end.or(other.ragged_end);
        if let Some(members) = other.members {
            self.members.get_or_insert_default().merge(members);
        }
        self.divided.merge(other.divided);
        self.leaders.merge(other.leaders);
        self.availability.merge(other.availability);
        self.servers = self.servers.take().or(other.servers);
        if self.by_detector.is_empty() {
            self.by_detector = other.by_detector;
            return;
        }
        self.by_detector.iter_mut().zip(other.by_detector).for_each(|(ours, theirs)| ours.merge(theirs));
    }

    /// The findings of all detectors, compared with a reference if there is one; sorted by [`rank`].
    pub fn judge(&self, reference: Option<&Self>, settings: &Settings) -> Vec<Finding> {
        let nothing = Tally::default();
        let judged = ALL.iter().zip(&self.by_detector).enumerate().flat_map(|(at, (detector, tally))| {
            let reference = reference.and_then(|reference| reference.by_detector.get(at)).unwrap_or(&nothing);
            (detector.judge)(tally, reference, &settings.of(detector))
        });
        let mut findings: Vec<Finding> = judged.collect();
        rank(&mut findings);
        findings
    }

    /// The informational findings of `slow-follower`. [`Self::judge`] omits them, since programs take its findings for failures.
    pub fn short_faults(&self, settings: &Settings) -> Vec<Finding> {
        use consensus::slow_follower::{DETECTOR, short_faults};
        let own = ALL.iter().zip(&self.by_detector).find(|(detector, _)| detector.entry.id == DETECTOR.entry.id);
        own.map(|(detector, tally)| short_faults(tally, &settings.of(detector))).unwrap_or_default()
    }
}

/// Sorts findings by severity and then by count. An error comes before the errors that it caused in callers, even if
/// those are more severe, and before an equal one that caused fewer.
pub fn rank(findings: &mut [Finding]) {
    let place = |span: &SpanRef| (span.service.clone(), span.operation.clone());
    let mut caused: BTreeMap<(String, String), (Severity, usize)> = BTreeMap::new();
    for finding in findings.iter() {
        if let Some(cause) = &finding.cause {
            let (worst, effects) = caused.entry(place(cause)).or_default();
            *effects += 1;
            *worst = finding.severity.max(*worst);
        }
    }
    findings.order_by_key(|finding| {
        let origins = finding.evidence.iter().find(|number| number.name == errors::error_status::ORIGINS_NAME);
        let caused = origins.and_then(|_| caused.get(&place(&finding.span)));
        let severity = caused.map_or(finding.severity, |(worst, _)| finding.severity.max(*worst));
        let weight = origins.map_or(finding.count, |origins| origins.value as u64);
        std::cmp::Reverse((severity, weight, finding.count, caused.map(|(_, effects)| *effects)))
    });
}

/// Inserts a finding before the others of its severity.
pub fn insert_ranked(findings: &mut Vec<Finding>, new: Finding) {
    findings.insert(findings.iter().take_while(|other| other.severity > new.severity).count(), new);
}

/// Runs one detector on a store.
#[cfg(test)]
fn found_by(detector: &Detector, store: &SpanStore) -> Vec<Finding> {
    let (graph, settings) = (CausalOutline::new(store), Settings::default());
    let thresholds = settings.of(detector);
    let tally = (detector.tally)(&View::until(store, &graph, &settings, &Default::default()), &thresholds);
    (detector.judge)(&tally, &Tally::default(), &thresholds)
}
