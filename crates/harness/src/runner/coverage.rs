//! What a run has tested, and whether that is enough for a pass to mean something.
//!
//! docs/reference/fault-injection.md lists the main minimums. Final reads never count toward them. In addition, under `power-loss` with
//! `lin-kv`, one loss must directly follow a `write`, and one a successful `cas`. After a restart, a rejection counts
//! as a response if some node rejected every operation before the first fault, as followers may.
//!
//! The first and last tenth of a `--fault-command` are ignored. Without `--faults`, a run that has such a command or
//! unknown outcomes may be stalled for at most 75 % of its duration. If a client may route its requests, the minimums
//! per server apply to the clients that were given that node.

use super::cluster::ServedBy;
use super::disruption::{COMMAND, STALL};
use super::recorded::{Recorded, futile};
use super::restarts::silent_since_restart;
use super::stage::Stage;
use super::{Disruption, Role, TrialPlan, lock};
use causet_checkers::history::{FaultTally, OPEN, Success, Successes, Value};
use causet_checkers::order::Sort;
use causet_report::outcome::{FaultCoverage, FaultWindow, RunCoverage, ServerCoverage};
use causet_report::units::show_duration;
use causet_systems::node::{Performed, Response};
use std::collections::BTreeMap;
use std::time::Duration;

/// The fewest successful operations of a run that passes, without its final reads.
const MIN_OPERATIONS: u64 = 20;
/// The fewest of them that overlap with another one, and the fewest for each kind of fault.
pub(super) const MIN_CASES: u64 = FaultTally::MIN;
/// A system that has answered this many operations without a success is not merely slow.
const HOPELESS_OPERATIONS: usize = 50;
/// A time without a success counts as a stall from this length on, unless the rate is so low that it is normal.
const MIN_STALL: Duration = Duration::from_millis(500);
const MIN_STALL_OPERATIONS: u32 = 10;
const MAX_STALLED_PERCENT: u64 = 75;
/// How long a correct cluster may need for an election, or a client for its timeout.
const RECOVERY: Duration = Duration::from_secs(6);

/// Why a run proves too little.
pub(super) struct Shortfall {
    pub text: String,
    /// Whether further operations may end it.
    pub is_curable: bool,
}

/// Whether the plan asks for enough operations, so that only a slow machine can leave it with too few.
pub(super) fn plans_enough(trial: &TrialPlan) -> bool {
    trial.mean_gap().is_some_and(|gap| trial.duration >= gap * (2 * MIN_OPERATIONS as u32))
}

/// The operations and faults of a run up to its final reads.
pub(super) struct Evidence<'a> {
    trial: &'a TrialPlan,
    nodes: &'a [String],
    roles: Vec<Role>,
    operations: &'a [Recorded],
    windows: &'a [FaultWindow],
    /// By fault: how often it has taken effect, if the cluster can tell.
    effects: BTreeMap<&'static str, u64>,
    failovers: BTreeMap<&'static str, Duration>,
    /// The start and the planned end of the clients' work, or the present if that is earlier.
    planned_ns: (u64, u64),
    /// The successful operations with their return times, in the order of their calls.
    successes: Vec<(&'a Recorded, u64)>,
    times: Successes,
}

impl Stage<'_> {
    pub(super) fn with_evidence<T>(&self, look: impl FnOnce(&Evidence<'_>) -> T) -> T {
        let windows = lock(&self.windows).clone();
        let effects = lock(&self.effects).clone();
        let failovers = lock(&self.failovers).clone();
        let operations = lock(&self.operations);
        let operations = &operations[..self.before_final_reads.get().copied().unwrap_or(operations.len())];
        let begin_ns = self.begin.as_nanos() as u64;
        let evidence = Evidence::new(self.trial, &self.nodes, operations, &windows, begin_ns);
        let planned_ns = (begin_ns, evidence.planned_ns.1.min(self.clock.now_ns()));
        look(&Evidence { effects, roles: self.cluster.roles(), failovers, planned_ns, ..evidence })
    }

    fn unreached_victim(&self) -> Option<Shortfall> {
        let (fault, victim) =
            self.trial.faults.iter().find_map(|fault| Some((fault.id(), self.unreached_by(*fault)?)))?;
        let text = format!("the run ended before the fault {fault} reached {victim}; raise --duration");
        Some(Shortfall { text, is_curable: false })
    }

    pub(super) fn shortfall(&self) -> Option<Shortfall> {
        let contacts: Vec<_> = (0..self.nodes.len()).map(|node| self.cluster.contact(node)).collect();
        self.with_evidence(|evidence| evidence.shortfall(&contacts)).or_else(|| self.unreached_victim()).or_else(|| {
            let function =
                self.untested_writes().pop().filter(|_| self.trial.faults.contains(&Disruption::PowerLoss))?;
            let text = format!("no power loss came right after a `{function}` that succeeded; raise --duration");
            Some(Shortfall { text, is_curable: false })
        })
    }
}

impl<'a> Evidence<'a> {
    fn new(
        trial: &'a TrialPlan,
        nodes: &'a [String],
        operations: &'a [Recorded],
        windows: &'a [FaultWindow],
        begin_ns: u64,
    ) -> Self {
        let successful = operations.iter().filter(|of| of.error.is_none());
        let mut successes: Vec<_> = successful.filter_map(|of| Some((of, of.performed.return_ns?))).collect();
        successes.order_by_number(|(of, _)| of.performed.call_ns);
        let times = successes.iter().map(|(of, ret)| Success { call: of.performed.call_ns as i64, ret: *ret as i64 });
        let times = Successes::new(times.collect());
        let planned_ns = (begin_ns, begin_ns + trial.duration.as_nanos() as u64);
        Self {
            trial,
            nodes,
            roles: Vec::new(),
            operations,
            windows,
            effects: BTreeMap::new(),
            failovers: BTreeMap::new(),
            planned_ns,
            successes,
            times,
        }
    }

    pub(super) fn successes(&self) -> u64 {
        self.successes.len() as u64
    }

    pub(super) fn is_futile(&self) -> bool {
        futile(self.operations).is_some()
    }

    pub(super) fn is_hopeless(&self) -> bool {
        self.successes.is_empty() && self.operations.len() >= HOPELESS_OPERATIONS
    }

    /// The number of these successes that were in progress together with another of them.
    fn overlapping(&self, counts: impl Fn(&Recorded) -> bool) -> u64 {
        let mut times = self.successes.iter().filter(|(of, _)| counts(of)).peekable();
        let (mut latest_return_ns, mut found) = (0, 0);
        while let Some(&(of, return_ns)) = times.next() {
            let overlaps_next = times.peek().is_some_and(|(next, _)| next.performed.call_ns < return_ns);
            found += u64::from(overlaps_next || of.performed.call_ns < latest_return_ns);
            latest_return_ns = latest_return_ns.max(return_ns);
        }
        found
    }

    /// The number of successes that began and ended within this time.
    fn within(&self, from_ns: u64, to_ns: u64) -> u64 {
        let time = |ns: u64| i64::try_from(ns).unwrap_or(OPEN);
        self.times.within(time(from_ns), time(to_ns))
    }

    fn windows_of(&self, kind: &str) -> impl Iterator<Item = (&FaultWindow, u64, u64)> {
        let windows = self.windows.iter().filter(move |window| window.kind == kind);
        windows.map(|window| (window, window.start_ns as u64, window.end_ns.map_or(u64::MAX, |end| end as u64)))
    }

    fn during(&self, kind: &str) -> u64 {
        let count = |(_, start_ns, end_ns): (_, u64, u64)| {
            // A command needs a moment to inject its fault, and goes on for a moment after it.
            let margin = if kind == COMMAND { (end_ns - start_ns) / 10 } else { 0 };
            let stall_ns = if kind == Disruption::PowerLoss.id() { STALL.as_nanos() as u64 } else { 0 };
            self.within(start_ns + margin + stall_ns, end_ns - margin)
        };
        self.windows_of(kind).map(count).sum()
    }

    /// Whether a fault hits half of the nodes, or half of those of a role.
    fn leaves_no_majority(&self, window: &FaultWindow) -> bool {
        let mut groups = self.roles.iter().map(|role| &self.nodes[role.nodes.clone()]).chain([self.nodes]);
        groups.any(|nodes| 2 * nodes.iter().filter(|node| window.nodes.contains(node)).count() >= nodes.len())
    }

    /// The end of the first fault of this kind that may stop a correct system, and that had operations to lose.
    fn outage_end_ns(&self, kind: &str) -> Option<u64> {
        let is_outage = |window: &FaultWindow| kind == COMMAND || self.leaves_no_majority(window);
        let mut outages = self.windows_of(kind).filter(|(window, ..)| is_outage(window));
        let writes = self.successes.iter().filter(|(of, _)| of.may_have_written());
        let written_ns = writes.map(|(_, return_ns)| *return_ns).min()?;
        let had_operations = |start_ns: u64| written_ns <= start_ns && self.within(0, start_ns) >= MIN_CASES;
        outages.find(|(_, start_ns, _)| had_operations(*start_ns)).map(|(.., end_ns)| end_ns)
    }

    /// Whether this fault must be injected again, or last longer, to test something.
    pub(super) fn needs_more_of(&self, kind: &str) -> bool {
        self.lacks_successes(kind) || self.lacks_effects(kind)
    }

    fn lacks_successes(&self, kind: &str) -> bool {
        self.during(kind) < MIN_CASES && self.outage_end_ns(kind).is_none()
    }

    fn lacks_effects(&self, kind: &str) -> bool {
        self.effects.get(kind) == Some(&0)
    }

    fn ineffective_fault(&self) -> Option<String> {
        self.trial.faults.iter().find(|fault| self.lacks_effects(fault.id())).map(|fault| fault.without_effect())
    }

    /// A `cas` that is never refused may not compare at all.
    fn unprovoked_refusal(&self) -> Option<String> {
        let swaps = self.operations.iter().map(|of| &of.performed).filter(|of| of.operation.function == "cas");
        let count = |outcome: Response| swaps.clone().filter(|of| of.outcome == outcome).count();
        let (done, refused) = (count(Response::Ok(Value::Bool(true))), count(Response::Ok(Value::Bool(false))));
        (done > 0 && refused + count(Response::Fail) == 0).then(|| format!("none of {done} `cas` was refused"))
    }

    /// The part of the planned duration in which nothing succeeded for a long time.
    fn stalled_ns(&self) -> u64 {
        let (begin_ns, end_ns) = self.planned_ns;
        let Some(normal) = self.trial.mean_gap().map(|gap| gap * MIN_STALL_OPERATIONS) else { return 0 };
        let returns = self.successes.iter().map(|(_, return_ns)| *return_ns);
        let mut times: Vec<u64> = returns.filter(|time| *time < end_ns).chain([begin_ns, end_ns]).collect();
        times.sort_unstable();
        let gaps = times.windows(2).map(|pair| pair[1] - pair[0]);
        gaps.filter(|gap| *gap >= MIN_STALL.max(normal).as_nanos() as u64).sum()
    }

    fn stalled_percent(&self) -> u64 {
        100 * self.stalled_ns() / (self.planned_ns.1 - self.planned_ns.0).max(1)
    }

    fn fault_kinds(&self) -> impl Iterator<Item = &'static str> {
        let command = self.trial.fault_command.as_ref().map(|_| COMMAND);
        self.trial.faults.iter().map(|fault| fault.id()).chain(command)
    }

    /// By server: the number of operations with such an outcome whose last request went there, or whose client was given that node.
    fn by_server(&self, counts: impl Fn(&Response) -> bool) -> Vec<u64> {
        let mut found = vec![0; self.nodes.len()];
        for Recorded { performed: Performed { attempts, outcome, .. }, .. } in self.operations {
            if let Some(attempt) = attempts.last().filter(|_| counts(outcome)) {
                found[attempt.server.index()] += 1;
            }
        }
        found
    }

    pub(super) fn coverage(&self) -> RunCoverage {
        let mut served = vec![0; self.nodes.len()];
        self.successes.iter().filter_map(|(of, _)| of.server()).for_each(|server| served[server] += 1);
        let without_clients = self.roles.iter().filter(|role| !role.has_clients);
        let without_clients: Vec<&String> = without_clients.flat_map(|role| &self.nodes[role.nodes.clone()]).collect();
        let servers = self.nodes.iter().zip(served).filter(|(name, ok)| *ok > 0 || !without_clients.contains(name));
        let fault = |kind: &str| {
            let effects = self.effects.get(kind).copied();
            let failover_ns = self.failovers.get(kind).map(|time| time.as_nanos() as u64);
            FaultCoverage { kind: kind.to_owned(), ok: self.during(kind), effects, failover_ns }
        };
        RunCoverage {
            ok: self.successes(),
            servers: servers.map(|(name, ok)| ServerCoverage { name: name.clone(), ok }).collect(),
            unattributed: self.successes.iter().filter(|(of, _)| of.served_by == ServedBy::Unknown).count() as u64,
            overlapping: self.overlapping(|_| true),
            overlapping_writes: self.overlapping(Recorded::may_have_written),
            faults: self.fault_kinds().map(fault).collect(),
            stalled_ns: self.stalled_ns(),
        }
    }

    /// The first reason why this proves too little. `contacts`: see [`super::ClusterUnderTest::contact`].
    fn shortfall(&self, contacts: &[Option<Result<(), String>>]) -> Option<Shortfall> {
        if self.trial.follows_jepsen {
            return self
                .stall()
                .or_else(|| self.stall_between_faults())
                .map(|text| Shortfall { text, is_curable: false });
        }
        let lasting = self.unreachable(contacts).or_else(|| self.stall()).or_else(|| self.idle_fault());
        let lasting = lasting.or_else(|| self.ineffective_fault());
        let curable = || {
            (futile(self.operations).or_else(|| self.too_few()))
                .or_else(|| self.silent_servers(contacts))
                .or_else(|| self.fault_kinds().find_map(|kind| self.unrecovered(kind)))
                .or_else(|| silent_since_restart(self.nodes, self.operations, self.windows, contacts))
                .or_else(|| self.unprovoked_refusal())
        };
        let lasting = lasting.map(|text| Shortfall { text, is_curable: false });
        lasting.or_else(|| curable().map(|text| Shortfall { text, is_curable: !self.is_hopeless() }))
    }

    /// The options for the length of the run, and of a fault.
    fn flags(&self) -> [&'static str; 2] {
        match self.trial.follows_jepsen {
            true => ["--time-limit", "--nemesis-interval"],
            false => ["--duration", "--fault-interval"],
        }
    }

    /// What a pass does not show.
    pub(super) fn caveats(&self) -> Vec<String> {
        if self.trial.mean_gap().is_none() {
            return vec![
                "with --rate 0 no operation was called, so the nodes only had to start and keep running".into(),
            ];
        }
        let mut caveats: Vec<String> = self.trial.faults.iter().filter_map(|fault| self.too_short(*fault)).collect();
        if self.trial.follows_jepsen {
            let mut counts = vec![(self.successes(), MIN_OPERATIONS, String::new())];
            counts.extend(self.fault_kinds().map(|kind| (self.during(kind), MIN_CASES, format!(" during a {kind}"))));
            caveats.extend(counts.into_iter().find(|(ok, needed, _)| ok < needed).map(|(ok, _, when)| {
                format!("few operations succeeded{when}: {ok}; a higher --rate or --time-limit tests more")
            }));
            caveats.extend(self.ineffective_fault());
            caveats.extend(self.unprovoked_refusal());
            caveats.extend(silent_since_restart(self.nodes, self.operations, self.windows, &[]));
            if self.stalled_percent() > MAX_STALLED_PERCENT {
                caveats.push(format!("no operation succeeded for {} % of --time-limit", self.stalled_percent()));
            }
            let successes = self.by_server(|outcome| matches!(outcome, Response::Ok(_)));
            let idle: Vec<&str> =
                self.nodes.iter().zip(successes).filter(|(_, ok)| *ok == 0).map(|of| &**of.0).collect();
            if !idle.is_empty() {
                caveats.push(format!(
                    "no operation succeeded at {}, so the pass says nothing of what they answer",
                    idle.join(", ")
                ));
            }
        }
        let spares_majority =
            |kind: &&str| self.windows_of(kind).any(|(of, ..)| !of.nodes.is_empty() && !self.leaves_no_majority(of));
        let untested = self
            .fault_kinds()
            .filter(spares_majority)
            .filter(|kind| self.during(kind) == 0 && !self.lacks_successes(kind));
        caveats.extend(untested.map(|kind| {
            format!("no operation succeeded during the fault {kind}, so only the recovery from it was tested")
        }));
        caveats
    }

    /// Whether the servers that a fault spared have taken writes again before its end; `None` if they never stopped, or
    /// had not worked since the time `since_ns`.
    fn has_recovered(&self, (window, start_ns, end_ns): (&FaultWindow, u64, u64), since_ns: u64) -> Option<bool> {
        let is_spared = |of: &&Performed| {
            of.attempts.first().is_some_and(|attempt| !window.nodes.contains(&self.nodes[attempt.server.index()]))
        };
        let writes = self.operations.iter().filter(|of| !of.is_read).map(|of| &of.performed);
        let succeeded = |of: &Performed, by_ns: u64| {
            matches!(of.outcome, Response::Ok(_)) && of.return_ns.is_some_and(|return_ns| return_ns <= by_ns)
        };
        writes.clone().find(|of| of.call_ns >= since_ns && succeeded(of, start_ns))?;
        let mut during = writes.filter(|of| (start_ns..end_ns).contains(&of.call_ns)).filter(is_spared);
        // A write counts as held up if it takes a quarter of the fault; those near the end just had no time.
        let patience_ns = (end_ns - start_ns) / 4;
        let held_up = during.clone().filter(|of| of.call_ns < end_ns - patience_ns);
        let stopped_ns = held_up.filter(|of| !succeeded(of, of.call_ns + patience_ns)).map(|of| of.call_ns).min()?;
        Some(during.any(|of| of.call_ns >= stopped_ns && succeeded(of, end_ns)))
    }

    /// Bugs of a failover show only if the old leader is still away when the new one works.
    fn too_short(&self, fault: Disruption) -> Option<String> {
        if self.trial.failover.is_some() && fault.removes_node() {
            return None;
        }
        let is_failure = !matches!(fault, Disruption::Delay | Disruption::Drop | Disruption::ClockJump);
        let (mut longest_ns, mut since_ns) = (None, 0);
        let ended = self.windows_of(fault.id()).filter(|(window, ..)| window.end_ns.is_some());
        for window @ (of, start_ns, end_ns) in ended {
            let leaves_majority = !self.leaves_no_majority(of);
            match self.has_recovered(window, since_ns).filter(|_| leaves_majority && is_failure) {
                Some(true) => return None,
                Some(false) => longest_ns = longest_ns.max(Some(end_ns - start_ns)),
                None => {}
            }
            since_ns = end_ns;
        }
        let ([duration, interval], kind, longest) = (self.flags(), fault.id(), show_duration(longest_ns?));
        Some(format!(
            "each {kind} was too short to trigger a failover (at most {longest}); raise {interval} and {duration}"
        ))
    }

    fn unreachable(&self, contacts: &[Option<Result<(), String>>]) -> Option<String> {
        let errors: Vec<&str> = contacts.iter().filter_map(|of| Some(&**of.as_ref()?.as_ref().err()?)).collect();
        let (unreached, all) = (errors.len(), self.nodes.len());
        (unreached > 0).then(|| format!("{unreached} of {all} servers were never reached: {}", errors.join("; ")))
    }

    /// The harness knows what its own faults do. Those of the user, or of nobody, may leave nothing to test.
    fn stall(&self) -> Option<String> {
        let has_timeouts = || self.operations.iter().any(|of| of.performed.outcome == Response::Unknown);
        let is_disturbed = self.trial.faults.is_empty() && (self.trial.fault_command.is_some() || has_timeouts());
        let percent = self.stalled_percent();
        let [duration, _] = self.flags();
        (is_disturbed && percent > MAX_STALLED_PERCENT)
            .then(|| format!("no operation succeeded for {percent} % of {duration}; leave the servers time to work"))
    }

    /// A fault may stop a correct cluster, but the end of the fault must let it work again.
    fn stall_between_faults(&self) -> Option<String> {
        let (begin_ns, end_ns) = self.planned_ns;
        let mut windows: Vec<_> = self.fault_kinds().flat_map(|kind| self.windows_of(kind)).collect();
        windows.order_by_number(|(_, from_ns, _)| *from_ns);
        let (mut faulty_ns, mut counted_ns) = (0, 0);
        for (_, from_ns, to_ns) in windows {
            faulty_ns += to_ns.min(end_ns).saturating_sub(from_ns.max(counted_ns));
            counted_ns = counted_ns.max(to_ns);
        }
        // At least this much of the stall was outside of them.
        let stalled_ns = self.stalled_ns().saturating_sub(faulty_ns);
        let percent = 100 * stalled_ns / (end_ns - begin_ns).saturating_sub(faulty_ns).max(1);
        (faulty_ns > 0 && percent > MAX_STALLED_PERCENT && stalled_ns > RECOVERY.as_nanos() as u64)
            .then(|| format!("no operation succeeded for {} while no fault was active", show_duration(stalled_ns)))
    }

    fn idle_fault(&self) -> Option<String> {
        let kind = self.fault_kinds().find(|kind| self.lacks_successes(kind))?;
        Some(match self.windows_of(kind).next() {
            None => format!("the run ended before the fault {kind} had its turn"),
            Some(_) => format!(
                "too few operations succeeded while the fault {kind} was active: {}, and a pass needs {MIN_CASES}",
                self.during(kind)
            ),
        })
    }

    fn unrecovered(&self, kind: &str) -> Option<String> {
        let end_ns = self.outage_end_ns(kind)?;
        let tally = FaultTally {
            during: self.during(kind),
            after: self.within(end_ns, u64::MAX),
            is_followed_by_calls: self.operations.iter().any(|of| of.performed.call_ns > end_ns),
        };
        Some(format!("{}; raise {}", tally.shortfall(kind)?, self.flags()[0]))
    }

    fn too_few(&self) -> Option<String> {
        let (ok, overlapping) = (self.successes(), self.overlapping(|_| true));
        let problem = if ok < MIN_OPERATIONS {
            format!("too few operations succeeded before the final reads: {ok}, and a pass needs {MIN_OPERATIONS}")
        } else if self.trial.clients > 1 && overlapping < MIN_CASES {
            format!("too few operations overlapped with another: {overlapping}, and a pass needs {MIN_CASES}")
        } else {
            return None;
        };
        Some(format!("{problem}; raise --duration or --rate"))
    }

    /// A client stays with its server, so fewer clients reach fewer servers.
    fn silent_servers(&self, contacts: &[Option<Result<(), String>>]) -> Option<String> {
        let responses = self.by_server(|outcome| *outcome != Response::Unknown);
        let is_silent = |node: &usize| responses[*node] == 0 && contacts[*node].is_none();
        let silent: Vec<&str> = (0..self.nodes.len()).filter(is_silent).map(|node| &*self.nodes[node]).collect();
        // Without announced attempts, nothing is known about servers.
        let is_known = self.operations.iter().any(|of| !of.performed.attempts.is_empty());
        (is_known && silent.len() > self.nodes.len().saturating_sub(self.trial.clients))
            .then(|| format!("{} answered no operation", silent.join(", ")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_systems::node::{Attempt, ClientOperation, NodeId, Random};

    const MS: u64 = 1_000_000;

    fn write(server: u64, call_ns: u64, return_ns: u64) -> Recorded {
        let performed = Performed {
            client: NodeId(9),
            process: "c1".to_owned(),
            operation: ClientOperation::new("write", Value::Nil, Value::Int(1)),
            call_ns,
            return_ns: Some(return_ns),
            outcome: Response::Ok(Value::Nil),
            attempts: vec![Attempt { server: NodeId(server as u16), start_ns: call_ns, end_ns: None }],
            span_id: 1,
        };
        Recorded::plain(performed)
    }

    #[test]
    fn overlaps_agree_with_a_comparison_of_all_pairs() {
        let (trial, mut random) = (TrialPlan::new(""), Random::new(1));
        for _ in 0..200 {
            let times = (0..12).map(|_| random.below(60)).collect::<Vec<_>>();
            let times: Vec<(u64, u64)> = times.into_iter().map(|call| (call, call + random.between(1, 9))).collect();
            let partners = |a: &(u64, u64)| times.iter().filter(|b| a.0 < b.1 && b.0 < a.1).count() - 1;
            let operations: Vec<_> = times.iter().map(|(call, end)| write(0, *call, *end)).collect();
            let found = Evidence::new(&trial, &[], &operations, &[], 0).overlapping(|_| true);
            assert_eq!(found, times.iter().filter(|of| partners(of) > 0).count() as u64);
        }
    }

    #[test]
    fn a_fault_is_too_short_if_none_lasts_until_the_others_work_again() {
        let nodes = ["n1", "n2", "n3"].map(str::to_owned);
        let trial = TrialPlan { faults: vec![Disruption::Partition], ..TrialPlan::new("") };
        // Each fault is a start, a length, and the time for which all writes fail, in milliseconds.
        let is_too_short = |faults: &[(u64, u64, u64)]| {
            let window = |&(start, length, _): &(u64, u64, u64)| FaultWindow {
                kind: "partition".to_owned(),
                nodes: nodes[..1].to_vec(),
                start_ns: (start * MS) as i64,
                end_ns: Some(((start + length) * MS) as i64),
            };
            let operation = |ms: u64| {
                let mut recorded = write(ms / 10 % 3, ms * MS, (ms + 15) * MS);
                if faults.iter().any(|(start, _, outage)| (*start..start + outage).contains(&ms)) {
                    recorded.performed.outcome = Response::Fail;
                }
                recorded
            };
            let operations: Vec<_> = (0..10_000).step_by(10).map(operation).collect();
            let windows: Vec<_> = faults.iter().map(window).collect();
            !Evidence::new(&trial, &nodes, &operations, &windows, 0).caveats().is_empty()
        };
        assert!(is_too_short(&[(1000, 1000, 1000), (3000, 1000, 0)]));
        assert!(!is_too_short(&[(1000, 1000, 0)]));
        assert!(!is_too_short(&[(1000, 1000, 1000), (3000, 4000, 2000)]));
        // The first election is no failover.
        assert!(is_too_short(&[(0, 3000, 2000), (5000, 1000, 1000)]));
    }

    #[test]
    fn a_nemesis_excuses_only_the_stall_during_its_faults() {
        let (nodes, duration) = (["n0".to_owned()], Duration::from_secs(20));
        let trial =
            TrialPlan { faults: vec![Disruption::Partition], duration, follows_jepsen: true, ..TrialPlan::new("") };
        // Operations succeed for the first second, and a partition lasts from then on.
        let judge = |until_ms: u64| {
            let (kind, end_ns) = ("partition".to_owned(), Some((until_ms * MS) as i64));
            let windows = [FaultWindow { kind, nodes: nodes.to_vec(), start_ns: 1000 * MS as i64, end_ns }];
            let operations: Vec<_> = (0..100).map(|at| write(0, at * 10 * MS, (at * 10 + 5) * MS)).collect();
            let evidence = Evidence::new(&trial, &nodes, &operations, &windows, 0);
            (evidence.shortfall(&[None]).is_some(), evidence.caveats().concat().contains("95 % of --time-limit"))
        };
        assert_eq!([judge(10_000), judge(16_000)], [(true, true), (false, true)]);
    }

    #[test]
    fn each_kind_of_too_little_is_named() {
        let nodes = ["n1", "n2", "n3"].map(str::to_owned);
        // An operation begins every 10 ms, except while a fault is active.
        let judge = |(servers, length_ms, until_ms): (u64, u64, u64), fault: Option<(&str, usize, u64, u64)>| {
            let mut trial = TrialPlan::new("");
            trial.faults.extend(fault.filter(|of| of.0 == "crash").map(|_| Disruption::Crash));
            trial.fault_command = fault.filter(|of| of.0 == COMMAND).map(|_| String::new());
            let window = fault.map(|(kind, victims, start_ms, end_ms)| FaultWindow {
                kind: kind.to_owned(),
                nodes: nodes[..victims].to_vec(),
                start_ns: (start_ms * MS) as i64,
                end_ns: Some((end_ms * MS) as i64),
            });
            let calls = (0..until_ms).step_by(10).filter(|ms| fault.is_none_or(|of| !(of.2..of.3).contains(ms)));
            let operations: Vec<_> = calls.map(|ms| write(ms / 10 % servers, ms * MS, (ms + length_ms) * MS)).collect();
            let evidence = Evidence::new(&trial, &nodes, &operations, window.as_slice(), 0);
            evidence.shortfall(&[None, None, None]).map_or("enough".to_owned(), |shortfall| shortfall.text)
        };
        let busy = (3, 15, 10_000);
        for (load, fault, expected) in [
            (busy, None, "enough"),
            ((3, 15, 40), None, "before the final reads: 4,"),
            ((3, 5, 10_000), None, "overlapped with another: 0,"),
            ((1, 15, 10_000), None, "n2, n3 answered no operation"),
            (busy, Some(("crash", 1, 1000, 2000)), "while the fault crash was active: 0,"),
            (busy, Some(("crash", 3, 1000, 2000)), "enough"),
            (busy, Some(("crash", 3, 0, 2000)), "while the fault crash was active: 0,"),
            (busy, Some((COMMAND, 0, 1000, 2000)), "enough"),
            (busy, Some((COMMAND, 0, 5000, 10_000)), "during or after the fault command"),
            (busy, Some((COMMAND, 0, 1000, 9500)), "for 85 % of --duration"),
        ] {
            let found = judge(load, fault);
            assert!(found.contains(expected), "{load:?} {fault:?}: {found}");
        }
    }
}
