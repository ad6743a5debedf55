//! One run from start to end: operations and faults, recovery, final reads, files.

use super::claim::{RunClaim, claim, prepare};
use super::clients::Client;
use super::coverage::plans_enough;
use super::files::{self, HISTORY_FILE, MANIFEST_FILE, TRACES_FILE};
use super::logs::LogRotation;
use super::plan::TrialPlan;
use super::recorded::{Recorded, futile};
use super::roles::damageable_nodes;
use super::schedule::{Course, RunSchedule, ScheduledFault, ScheduledOperation};
use super::server_logs::ServerLogs;
use super::stage::{Overtime, Replay, Stage};
use super::{
    ClusterUnderTest, LeaderTrouble, OperationSource, RunClock, RunManifest, Surroundings, TraceFile, failover,
    figures, lock, nemesis,
};
use causet_checkers::budget::Stop;
use causet_checkers::order::Sort;
use causet_checkers::verdict::CauseKind;
use causet_platform::child::ChildProcess;
use causet_report::outcome::{ErrorCount, LiveRun, MessageCounts, Unknown};
use causet_report::statistics::{quantile, sorted};
use causet_systems::node::{ClientOperation, Performed, Response};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock, RwLock};
use std::thread::ScopedJoinHandle;
use std::time::Duration;

/// The interval at which health and cancellation are checked.
const POLL: Duration = Duration::from_millis(20);
/// The number of different errors in a report; the history has all of them.
const MAX_LISTED_ERRORS: usize = 10;

/// What happened in a run.
#[derive(Clone, Debug)]
pub struct Conducted {
    /// The operations, in the order of their calls.
    pub performed: Vec<Performed>,
    /// The counts, the faults and the files.
    pub summary: LiveRun,
    /// What ended the run early, or went wrong while it was cleaned up.
    pub failures: Vec<String>,
    /// Why the run proves less than was asked for, even if its history is correct.
    pub gap: Option<String>,
    /// What a pass does not show, although the run has covered enough for one.
    pub caveats: Vec<String>,
    /// Keeps other runs out of the folder until the files are checked.
    pub claim: Arc<RunClaim>,
    /// How a server has failed after its restart.
    pub failed_recovery: Option<String>,
    /// What the servers have violated by their own reports.
    pub violated_invariant: Option<super::cluster::ViolatedInvariant>,
    pub node_warnings: Vec<String>,
    pub logs: ServerLogs,
    /// Whether the servers have exported spans of their own.
    pub has_server_spans: bool,
    pub(super) course: Course,
}

/// Starts a cluster, tests it, stops it, and writes the files. `manifest` has the workload, its model and the
/// properties. `progress` receives the stage, and how long the clients have worked.
///
/// # Errors
/// The cluster did not start, or the folder can't be used. Later errors are in the result.
pub fn conduct(
    cluster: &mut dyn ClusterUnderTest,
    (source, manifest): (Box<dyn OperationSource>, RunManifest),
    trial: &TrialPlan,
    cancel: &Stop,
    progress: &dyn Fn(&str, Duration),
) -> Result<Conducted, String> {
    let mut source = Some(source);
    let first = attempt(cluster, &mut source, manifest.clone(), trial, cancel, progress);
    let has_failed = !first.as_ref().is_ok_and(|run| run.failures.is_empty());
    if has_failed && cancel.raised().is_none() && cluster.switch_protocol() {
        // This releases the folder.
        drop(first);
        return attempt(cluster, &mut source, manifest, trial, cancel, progress);
    }
    first
}

/// Takes `source` while the clients work, and then puts it back.
fn attempt(
    cluster: &mut dyn ClusterUnderTest,
    source: &mut Option<Box<dyn OperationSource>>,
    mut manifest: RunManifest,
    trial: &TrialPlan,
    cancel: &Stop,
    progress: &dyn Fn(&str, Duration),
) -> Result<Conducted, String> {
    let in_folder = |error: std::io::Error| format!("{}: {error}", trial.out.display());
    let (clock, nodes) = (RunClock::start(), cluster.nodes());
    trial.faults.iter().try_for_each(|fault| fault.fits(nodes.len()))?;
    cluster.prepare(&trial.faults)?;
    let mut damaging = trial.faults.iter().filter(|fault| fault.damage().is_some() && trial.schedule.is_none());
    if let Some(fault) = damaging.find(|fault| damageable_nodes(cluster, trial, **fault).is_empty()) {
        return Err(format!("the fault {} hits a minority, so it needs at least three nodes of one role", fault.id()));
    }
    manifest.system = cluster.name();
    manifest.nodes.clone_from(&nodes);
    manifest.seed = trial.seed;
    manifest.epoch_ns = clock.epoch_ns() as i64;
    // This stays if the process is killed.
    manifest.inconclusive = Some(Unknown::missing_data("the run did not reach its end"));
    manifest.has_final_reads = Some(false);
    manifest.servers_trace_operations = cluster.traces_operations();
    let claim = Arc::new(claim(&trial.out).map_err(|error| match error.kind() {
        std::io::ErrorKind::PermissionDenied => in_folder(error) + "; give --out a directory that belongs to this user",
        _ => in_folder(error),
    })?);
    let nodes_folder = prepare(&claim, &trial.out, &manifest).map_err(in_folder)?;
    let folder = nodes_folder.path();
    let _rotation = LogRotation::start(folder.clone());
    let traces = Arc::new(TraceFile::create(&trial.out.join(TRACES_FILE), clock).map_err(in_folder)?);
    progress("starting", Duration::ZERO);
    let surroundings = Surroundings { folder, clock, traces, seed: trial.seed, stop: cancel.clone() };
    if let Err(error) = cluster.start(&surroundings) {
        let errors = [Some(error), cluster.stop().err(), surroundings.traces.finish(&[]).err().map(in_folder)];
        return Err(errors.into_iter().flatten().collect::<Vec<_>>().join("; "));
    }
    let stage = Stage::new(cluster, source.take().expect("each attempt puts it back"), trial, &surroundings);
    stage.disks().for_each(|disk| disk.begin_run(trial.fsync_keeps_names));
    let left_by_command = stage.play(cancel, progress);
    let has_final_reads = stage.stop.raised().is_none() && lock(&stage.unanswered_read).is_none();
    let (coverage, mut gap) = (stage.with_evidence(|evidence| evidence.coverage()), stage.gap());
    let (mut caveats, course) = (stage.caveats(), stage.course());
    match stage.leader_trouble() {
        Some(LeaderTrouble::NeverAnswered(text)) => gap = Some(text),
        Some(LeaderTrouble::Slow(text)) => caveats.push(text),
        None => {}
    }
    let mut operations = std::mem::take(&mut *lock(&stage.operations));
    operations.order_by_number(|recorded| recorded.performed.call_ns);
    let mut summary = LiveRun { coverage, ..stage.summary(&manifest, &operations) };
    manifest.failed_recovery = stage.take_failed_recovery();
    manifest.violated_invariant = cluster.violated_invariant();
    let logs = std::mem::take(&mut *lock(&stage.logs));
    let node_warnings = cluster.node_warnings();
    let mut failures: Vec<String> = lock(&stage.failure).take().into_iter().collect();
    let stopped = stage.stop.raised().map(|kind| Unknown::new(kind.id(), "the run was stopped early"));
    *source = Some(stage.into_source());
    progress("stopping", trial.duration);
    let span_files = cluster.stop().map_err(|error| failures.push(error)).unwrap_or_default();
    drop(left_by_command);
    manifest.faults.clone_from(&summary.faults);
    let written = files::write_history(&trial.out, &operations, &nodes).and(surroundings.traces.finish(&span_files));
    if written.is_ok() {
        manifest.has_final_reads = Some(has_final_reads);
        let failed = failures.first().map(|error| Unknown::missing_data(format!("the run failed: {error}")));
        manifest.inconclusive = failed.or(stopped).or_else(|| Some(Unknown::missing_data(gap.clone()?)));
    }
    written.and(manifest.write(&trial.out)).map_err(in_folder)?;
    summary.files =
        [HISTORY_FILE, TRACES_FILE, MANIFEST_FILE].map(|name| trial.out.join(name).display().to_string()).into();
    let performed = operations.into_iter().map(|recorded| recorded.performed).collect();
    Ok(Conducted {
        performed,
        summary,
        failures,
        gap,
        caveats,
        claim,
        failed_recovery: manifest.failed_recovery,
        violated_invariant: manifest.violated_invariant,
        node_warnings,
        logs,
        has_server_spans: !span_files.is_empty(),
        course,
    })
}

impl<'a> Stage<'a> {
    fn into_source(self) -> Box<dyn OperationSource> {
        self.source.into_inner().unwrap_or_else(std::sync::PoisonError::into_inner)
    }

    fn new(
        cluster: &'a dyn ClusterUnderTest,
        source: Box<dyn OperationSource>,
        trial: &'a TrialPlan,
        surroundings: &Surroundings,
    ) -> Self {
        // This may wait for a leader, so it comes before the clients begin.
        let replay = Replay::of(trial, cluster, surroundings);
        let fails_over = trial.failover.is_some() && replay.is_none() && !trial.faults.is_empty();
        let shards = if fails_over { cluster.leaders().len().max(1) } else { 1 };
        Self {
            cluster,
            trial,
            nodes: cluster.nodes(),
            client_service: format!("{}-client", cluster.name()).into(),
            folder: surroundings.folder.clone(),
            clock: surroundings.clock,
            traces: surroundings.traces.clone(),
            stop: Stop::new(),
            begin: surroundings.clock.elapsed(),
            overtime: Mutex::new(match trial.faults.is_empty() {
                _ if trial.follows_jepsen || replay.is_some() => Overtime::Over,
                true => Overtime::Undecided,
                false => Overtime::All,
            }),
            prolonged_fault: Mutex::default(),
            before_final_reads: OnceLock::new(),
            converges: source.converges() && trial.mean_gap().is_some(),
            source: Mutex::new(source),
            latest_read: Mutex::default(),
            operations: Mutex::default(),
            refusals: Mutex::default(),
            windows: Mutex::default(),
            details: Mutex::default(),
            effects: Mutex::default(),
            shards,
            skipped: Mutex::default(),
            failovers: Mutex::default(),
            missed_failovers: Mutex::default(),
            reread_keys: Mutex::default(),
            lead_ins: Mutex::default(),
            disk_changes: Mutex::default(),
            logs: Mutex::new(ServerLogs::of(&cluster.nodes(), &surroundings.folder)),
            replay,
            failure: Mutex::default(),
            unanswered_read: Mutex::default(),
        }
    }

    /// Ends the run with an error; only the first one is kept.
    pub(super) fn fail(&self, error: String) {
        lock(&self.failure).get_or_insert(error);
        self.stop.raise(CauseKind::Cancelled);
    }

    /// Ends the run if the workload can't go on. Returns whether it can.
    pub(super) fn check_source(&self) -> bool {
        let failure = lock(&self.source).failure();
        failure.map(|error| self.fail(error)).is_none()
    }

    /// Runs the threads of the faults and the clients. Returns what the user's command has left running.
    fn play(&self, cancel: &Stop, progress: &dyn Fn(&str, Duration)) -> Option<ChildProcess> {
        let (begin, end) = (self.begin, self.begin + self.trial.duration);
        // Every node of a cluster that converges needs a client that reads it in the end.
        let threads = if self.converges { self.trial.clients.max(self.nodes.len()) } else { self.trial.clients };
        let (gate, mut started) = (RwLock::new(()), None);
        std::thread::scope(|scope| {
            let closed = gate.write();
            let mut faults = Vec::new();
            for is_of_network in [false, true] {
                let series = self.trial.faults.iter().copied().filter(|fault| fault.is_of_network() == is_of_network);
                let series = series.collect();
                faults.push(scope.spawn(move || nemesis::disrupt(self, series, end).unwrap_or_else(|e| self.fail(e))));
            }
            if let Some(script) = &self.trial.fault_command {
                let command = || nemesis::run_command(self, script, end, &mut started).unwrap_or_else(|e| self.fail(e));
                faults.push(scope.spawn(command));
            }
            let (working, worked) = std::sync::mpsc::channel::<()>();
            let start_client = |index| {
                let (working, gate) = (working.clone(), &gate);
                scope.spawn(move || {
                    let mut client = Client::new(self, index);
                    if index < self.trial.clients {
                        client.work_until(end);
                    }
                    drop(working);
                    drop(gate.read());
                    self.final_reads(&mut client, index, threads);
                })
            };
            let clients: Vec<_> = (0..threads).map(start_client).collect();
            drop(working);
            let wait = |name: &str, is_over: &dyn Fn() -> bool| {
                while !is_over() {
                    progress(name, self.clock.elapsed().min(end) - begin);
                    self.watch(cancel);
                    std::thread::sleep(POLL);
                }
            };
            let have_ended = |threads: &[ScopedJoinHandle<'_, ()>]| threads.iter().all(ScopedJoinHandle::is_finished);
            let have_worked = || worked.try_recv() == Err(std::sync::mpsc::TryRecvError::Disconnected);
            let is_past = |time| self.clock.elapsed() >= time || self.stop.raised().is_some();
            wait("running", &|| have_ended(&faults) && is_past(end));
            let failovers = scope.spawn(|| failover::provoke(self).unwrap_or_else(|error| self.fail(error)));
            wait("waiting for a failover", &|| self.trial.failover.is_none() || failovers.is_finished());
            let recovered = self.clock.elapsed() + self.trial.settle;
            wait("recovering", &|| is_past(recovered) || !self.extend());
            *lock(&self.overtime) = Overtime::Over;
            wait("running", &have_worked);
            self.before_final_reads.get_or_init(|| lock(&self.operations).len());
            let settled = self.clock.elapsed() + if self.converges { self.trial.settle } else { Duration::ZERO };
            wait("waiting for replicas", &|| is_past(settled));
            drop(closed);
            wait("final reads", &|| have_ended(&clients));
        });
        self.watch(cancel);
        started
    }

    /// Lets the clients go on if faults or a slow machine have left the run with too little. Returns whether they do.
    fn extend(&self) -> bool {
        let is_fixed = self.trial.follows_jepsen || self.replay.is_some();
        let may_go_on = !is_fixed && (!self.trial.faults.is_empty() || plans_enough(self.trial));
        let goes_on = may_go_on && self.shortfall().is_some_and(|shortfall| shortfall.is_curable);
        if goes_on {
            let has_failed = lock(&self.operations).iter().any(|of| of.error.is_some());
            let is_alone = has_failed && self.with_evidence(|evidence| evidence.is_futile());
            *lock(&self.overtime) = if is_alone { Overtime::One } else { Overtime::All };
        }
        goes_on
    }

    fn watch(&self, cancel: &Stop) {
        lock(&self.logs).note_lengths(self.clock.now_ns());
        if let Some(kind) = cancel.raised() {
            self.stop.raise(kind);
        }
        if let Err(error) = self.cluster.health() {
            self.fail(error);
        }
    }

    fn planned_final_reads(&self) -> Vec<ClientOperation> {
        match &self.replay {
            Some(replay) => replay.schedule.final_reads.iter().filter_map(|read| read.operation().ok()).collect(),
            None => self.trial.mean_gap().map_or_else(Vec::new, |_| lock(&self.source).final_reads()),
        }
    }

    fn course(&self) -> Course {
        Course {
            begin_ns: self.begin.as_nanos() as u64,
            calls: self.before_final_reads.get().copied().unwrap_or(usize::MAX),
            final_reads: self.planned_final_reads(),
            details: lock(&self.details).clone(),
        }
    }

    /// Where replicas converge, each client makes all final reads; otherwise the clients share them.
    fn final_reads(&self, client: &mut Client<'_>, index: usize, clients: usize) {
        let reads = self.planned_final_reads();
        self.check_source();
        let (first, step) = if self.converges { (0, 1) } else { (index, clients) };
        if let Err(problem) = reads.iter().skip(first).step_by(step).try_for_each(|read| client.read_finally(read)) {
            let settle = self.trial.settle;
            let text = format!("a final read of c{} {problem} within {settle:?} (--settle)", index + 1);
            lock(&self.unanswered_read).get_or_insert(text);
        }
    }

    fn caveats(&self) -> Vec<String> {
        match &self.replay {
            Some(_) => futile(&lock(&self.operations)).into_iter().collect(),
            None => [
                self.with_evidence(|evidence| evidence.caveats()),
                self.disk_caveats(),
                lock(&self.missed_failovers).clone(),
            ]
            .concat(),
        }
    }

    /// It matters only if faults were to be aimed.
    fn leader_trouble(&self) -> Option<LeaderTrouble> {
        let aims = match &self.replay {
            Some(replay) => replay.schedule.faults.iter().any(|fault| fault.leader.is_some()),
            None => !self.trial.faults.is_empty(),
        };
        (aims && self.nodes.len() > 1 && self.stop.raised().is_none()).then(|| self.cluster.leader_trouble())?
    }

    fn missing_failover(&self) -> Option<String> {
        self.trial.failover.filter(|plan| plan.is_required)?;
        lock(&self.missed_failovers).first().cloned()
    }

    fn always_skipped(&self) -> Option<String> {
        let mut skipped = lock(&self.skipped).clone();
        for recorded in lock(&self.operations).iter() {
            skipped.remove(&*recorded.performed.operation.function);
        }
        Some(format!("the client's `prepare` has skipped every `{}`", skipped.first()?))
    }

    fn gap(&self) -> Option<String> {
        if let Some(replay) = &self.replay {
            return lock(&self.unanswered_read).take().or_else(|| replay.gap(self));
        }
        self.trial.mean_gap()?;
        let futile = futile(&lock(&self.operations));
        let gap = futile.or_else(|| lock(&self.unanswered_read).take()).or_else(|| Some(self.shortfall()?.text));
        self.always_skipped().or(gap).or_else(|| self.missing_failover()).or_else(|| self.recovery_without_disks())
    }

    fn summary(&self, manifest: &RunManifest, operations: &[Recorded]) -> LiveRun {
        let count = |outcome: Response| operations.iter().filter(|of| of.performed.outcome == outcome).count() as u64;
        let successful = operations.iter().filter(|of| of.error.is_none()).map(|of| &of.performed);
        let latencies = sorted(successful.filter_map(|of| Some(of.return_ns? - of.call_ns)));
        const NUMBERS_VARY: &str = " (numbers vary)";
        let refusals = lock(&self.refusals);
        let mut errors: BTreeMap<(&str, String), ErrorCount> = BTreeMap::new();
        let of_operations = operations.iter().filter_map(|of| {
            Some((if of.performed.outcome == Response::Fail { "failed" } else { "unknown" }, of.error.as_ref()?, 1))
        });
        for (outcome, text, times) in of_operations.chain(refusals.iter().map(|(text, n)| ("no connection", text, *n)))
        {
            // Messages that differ only in keys or values are the same error.
            let shape = text.replace(|c: char| c.is_ascii_digit(), "");
            let first = || ErrorCount { outcome: outcome.to_owned(), example: text.clone(), count: 0 };
            let error = errors.entry((outcome, shape)).or_insert_with(first);
            error.count += times;
            if error.example != *text && !error.example.ends_with(NUMBERS_VARY) {
                error.example += NUMBERS_VARY;
            }
        }
        let mut errors: Vec<ErrorCount> = errors.into_values().collect();
        errors.order_by_number(|error| std::cmp::Reverse(error.count));
        errors.truncate(MAX_LISTED_ERRORS);
        let (elapsed_ns, calls) = (self.clock.now_ns(), operations.len() as u64);
        let has_set = matches!(&*manifest.workload, "broadcast" | "g-set");
        let history = operations.iter().map(|of| &of.performed);
        LiveRun {
            system: manifest.system.clone(),
            workload: manifest.workload.clone(),
            nodes: self.nodes.clone(),
            clients: self.replay.as_ref().map_or(self.trial.clients, |of| of.schedule.clients().len()) as u64,
            seed: self.trial.seed,
            elapsed_ns,
            ok: latencies.len() as u64,
            failed: count(Response::Fail),
            unknown: count(Response::Unknown),
            p50_ns: quantile(&latencies, 0.5),
            p99_ns: quantile(&latencies, 0.99),
            errors,
            faults: lock(&self.windows).clone(),
            roles: self.cluster.roles().into_iter().map(|role| (role.name, self.nodes[role.nodes].to_vec())).collect(),
            disk_changes: lock(&self.disk_changes).clone(),
            messages: self.cluster.messages().map(|(clients, servers)| MessageCounts::new(clients, servers, calls)),
            stable_latencies: has_set.then(|| figures::stable_latencies(history)).flatten(),
            intervals: figures::intervals(operations, elapsed_ns),
            ..LiveRun::default()
        }
    }
}

impl Conducted {
    /// When the clients began, on the clock of the history.
    pub fn begin_ns(&self) -> u64 {
        self.course.begin_ns
    }

    /// The schedule that this run has had.
    pub fn schedule(&self) -> RunSchedule {
        let Course { begin_ns, calls, final_reads, details } = &self.course;
        let nodes = &self.summary.nodes;
        let faults = self.summary.faults.iter().zip(details).map(|(window, details)| ScheduledFault {
            kind: window.kind.clone(),
            nodes: window.nodes.clone(),
            leader: details.leader.map(|node| nodes[node].clone()),
            offset_ms: details.offset_ms,
            seed: details.seed,
            zero_tails: details.zero_tails,
            start_ns: (window.start_ns as u64).saturating_sub(*begin_ns),
            duration_ns: window.end_ns.map_or(0, |end_ns| (end_ns - window.start_ns) as u64),
        });
        let operations = self.performed.iter().take(*calls).map(|of| ScheduledOperation {
            client: Some(format!("c{}", of.client.index() - nodes.len() + 1)),
            at_ns: Some(of.call_ns - begin_ns),
            return_ns: of.return_ns.map(|return_ns| return_ns - begin_ns),
            ..ScheduledOperation::of(&of.operation)
        });
        let final_reads = final_reads.iter().map(ScheduledOperation::of).collect();
        RunSchedule { faults: faults.collect(), operations: operations.collect(), final_reads }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_checkers::history::Value;
    use causet_systems::node::NodeId;

    #[test]
    fn a_compare_and_set_that_returned_false_wrote_nothing() {
        let cas = |is_done: bool| {
            let performed = Performed {
                client: NodeId(1),
                process: "c1".to_owned(),
                operation: ClientOperation::new("cas", Value::Nil, Value::list([Value::Int(1), Value::Int(2)])),
                call_ns: 1,
                return_ns: Some(2),
                outcome: Response::Ok(Value::Bool(is_done)),
                attempts: Vec::new(),
                span_id: 1,
            };
            futile(&[Recorded::plain(performed)])
        };
        assert_eq!([cas(true), cas(false)], [None, Some("no operation wrote anything".to_owned())]);
    }
}
