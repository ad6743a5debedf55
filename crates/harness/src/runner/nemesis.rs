//! Injects faults at random times, and records when each was active.
//!
//! Faults of processes take turns, and so do faults of the network. The two series are independent, so a crash may
//! fall into a partition. The user's command is a third series.

use super::coverage::{Evidence, MIN_CASES};
use super::disruption::{COMMAND, STALL, WindowDetails};
use super::partitions::{Grudge, bridge, grudge, one_way, targets};
use super::stage::Stage;
use super::{Disruption, lock};
use causet_checkers::order::Sort;
use causet_platform::child::ChildProcess;
use causet_report::outcome::FaultWindow;
use causet_systems::node::Random;
use std::fs::File;
use std::panic::resume_unwind;
use std::process::{Command, Stdio};
use std::time::Duration;

/// The longest delay of a message.
const LONGEST_DELAY: Duration = Duration::from_millis(200);
const DROP_PROBABILITY: f64 = 0.2;
/// The shortest and the longest jump of a clock. Each order of magnitude between them is equally likely.
const CLOCK_JUMPS_MS: (f64, f64) = (100.0, 100_000.0);
/// How long the user's command may go on after the clients have stopped.
const COMMAND_GRACE: Duration = Duration::from_secs(60);
/// How long a fault beyond the duration waits for successes at least, before other nodes get it.
const MIN_PATIENCE: Duration = Duration::from_secs(3);
const SHORTEST_FAULT: Duration = Duration::from_millis(10);
const MAX_VICTIM_DRAWS: usize = 32;
const POLL: Duration = Duration::from_millis(10);

/// One injection of a fault.
pub(super) struct Injection {
    pub fault: Disruption,
    /// Of a bridge: all other nodes, one half after the other. Of a power loss: in the order in which their disks stall.
    pub victims: Vec<usize>,
    /// Of a clock jump.
    pub offset_ms: Option<i64>,
    /// Of a fault of disks. A power loss without one takes all that was not synced.
    pub seed: Option<u32>,
    /// Of a power loss with a seed: whether it may leave zeros in the place of an append.
    pub zero_tails: bool,
}

/// Injects these faults in turn until `end`, and then those again that have not tested enough.
pub(super) fn disrupt(stage: &Stage<'_>, mut faults: Vec<Disruption>, end: Duration) -> Result<(), String> {
    let Stage { trial, clock, stop, .. } = stage;
    let Some(first) = faults.first() else { return Ok(()) };
    if let Some(replay) = &stage.replay {
        return replay.disrupt(stage, &faults);
    }
    if trial.follows_jepsen {
        return alternate(stage, &faults, end);
    }
    let mut random = Random::stream(trial.seed, first.id());
    random.shuffle(&mut faults);
    let mean = trial.fault_interval.min(trial.duration / (3 * faults.len() as u32));
    for (turn, &fault) in faults.iter().cycle().enumerate() {
        let start = clock.elapsed() + mean.mul_f64(0.5 + random.unit());
        if !clock.sleep_until(start.min(end), stop) || clock.elapsed() + SHORTEST_FAULT >= end {
            break;
        }
        let is_untested = fault == Disruption::PowerLoss && stage.begin_lead_in();
        let victims = victims(stage, fault, is_untested || turn < faults.len(), &mut random);
        let injection = Injection::draw(fault, victims, &mut random).losing_all_if(is_untested || turn < faults.len());
        let length = mean.mul_f64(0.5 + random.unit());
        inject(stage, &injection, &|| {
            let before = attempts(stage);
            // A fault that no client has met has tested nothing.
            let is_met = || turn >= faults.len() || attempts(stage) > before;
            clock.sleep_until((clock.elapsed() + length).min(end), stop) && wait(stage, Duration::MAX, &is_met)
        })?;
    }
    faults.iter().try_for_each(|&fault| make_up_for(stage, fault, &mut random))?;
    faults.iter().try_for_each(|&fault| complete_round(stage, fault, &mut random))
}

/// Brings a fault to each node or role that it must reach, and adds a seeded power loss if there was none. Restarts may be slow,
/// so the number of nodes limits this, and not the time.
fn complete_round(stage: &Stage<'_>, fault: Disruption, random: &mut Random) -> Result<(), String> {
    let _turn = lock(&stage.prolonged_fault);
    for _ in &stage.nodes {
        let lacks_seed = fault == Disruption::PowerLoss && stage.seeded_losses() == Some(0);
        if !lacks_seed && stage.unreached_by(fault).is_none() {
            break;
        }

        let earlier = lock(&stage.operations).len();
        let has_written = || lock(&stage.operations)[earlier..].iter().any(|of| of.has_written());
        if !wait(stage, stage.clock.elapsed() + patience(stage), &has_written) {
            break;
        }
        let victims = victims(stage, fault, true, random);
        inject(stage, &Injection::draw(fault, victims, random), &|| {
            let before = attempts(stage);
            wait(stage, stage.clock.elapsed() + patience(stage), &|| attempts(stage) > before)
        })?;
    }
    Ok(())
}

/// How long a step beyond the duration waits for successes.
pub(super) fn patience(stage: &Stage<'_>) -> Duration {
    MIN_PATIENCE.max(2 * stage.trial.timeout)
}

/// Injects a fault until enough operations have succeeded under it, for at most the time to settle.
fn make_up_for(stage: &Stage<'_>, fault: Disruption, random: &mut Random) -> Result<(), String> {
    let Stage { trial, clock, stop, .. } = stage;
    let _turn = lock(&stage.prolonged_fault);
    let last = clock.elapsed() + trial.settle;
    let patience = || (clock.elapsed() + patience(stage)).min(last);
    let has_untested_write = || {
        fault == Disruption::PowerLoss
            && !stage.untested_writes().is_empty()
            && !stage.with_evidence(|evidence| evidence.is_hopeless())
    };
    let is_done = || stage.with_evidence(|evidence| evidence.is_hopeless() || !evidence.needs_more_of(fault.id()));
    // A fault that stops the whole system tests only what was written before it.
    let has_worked = |evidence: &Evidence<'_>| evidence.is_hopeless() || evidence.successes() >= MIN_CASES;
    wait(stage, patience(), &|| stage.with_evidence(has_worked));
    while (!is_done() || has_untested_write()) && stop.raised().is_none() {
        let victims = match fault == Disruption::PowerLoss && stage.begin_lead_in() {
            true => victims(stage, fault, true, random),
            false => new_victims(stage, fault, random),
        };
        inject(stage, &Injection::draw(fault, victims, random).losing_all_if(true), &|| {
            let before = attempts(stage);
            wait(stage, patience(), &|| attempts(stage) > before && is_done())
        })?;
        if clock.elapsed() >= last {
            break;
        }
    }
    Ok(())
}

impl Injection {
    pub(super) fn draw(fault: Disruption, victims: Vec<usize>, random: &mut Random) -> Self {
        let offset_ms = (fault == Disruption::ClockJump).then(|| {
            let (shortest, longest) = CLOCK_JUMPS_MS;
            let length = (shortest * (longest / shortest).powf(random.unit())) as i64;
            if random.chance(0.5) { length } else { -length }
        });
        Self {
            fault,
            victims,
            offset_ms,
            seed: fault.is_of_disk().then(|| random.next() as u32),
            zero_tails: fault == Disruption::PowerLoss,
        }
    }

    /// The power losses that a pass needs leave nothing to chance, so that a short run finds a missing sync.
    fn losing_all_if(self, is_needed: bool) -> Self {
        Self { seed: self.seed.filter(|_| !is_needed || self.fault != Disruption::PowerLoss), ..self }
    }

    /// Each victim gets a seed of its own, by its position, since nodes may change places in a replay.
    fn seed_of(&self, node: usize) -> Option<u64> {
        let position = self.victims.iter().position(|victim| *victim == node)?;
        Some(u64::from(self.seed?) | (position as u64) << u32::BITS)
    }
}

/// Injects a fault, and ends it after `lasts`, unless that returns false because the run was stopped.
pub(super) fn inject(stage: &Stage<'_>, injection: &Injection, lasts: &dyn Fn() -> bool) -> Result<(), String> {
    let Injection { fault, victims, offset_ms, seed, zero_tails } = injection;
    let window = open_window(stage, fault.id(), victims, *offset_ms);
    lock(&stage.details)[window].seed = *seed;
    lock(&stage.details)[window].zero_tails = *zero_tails && seed.is_some();
    let has_lasted = match fault {
        // The stall is a part of its length, and a replay calls operations during it.
        Disruption::PowerLoss => std::thread::scope(|scope| {
            let cut = scope.spawn(|| switch(stage, injection, true).inspect_err(|error| stage.fail(error.clone())));
            let has_lasted = lasts();
            cut.join().unwrap_or_else(|panic| resume_unwind(panic)).map(|()| has_lasted)
        })?,
        _ => switch(stage, injection, true).map(|()| lasts())?,
    };
    if has_lasted {
        note_effects(stage, *fault, victims);
        switch(stage, injection, false)?;
        close_window(stage, window);
    }
    Ok(())
}

pub(super) fn note_effects(stage: &Stage<'_>, fault: Disruption, victims: &[usize]) {
    let of_disks = if fault == Disruption::PowerLoss { stage.disks_with_writes(victims) } else { None };
    if let Some(effects) = of_disks.or_else(|| stage.cluster.effects(fault)) {
        *lock(&stage.effects).entry(fault.id()).or_default() += effects;
    }
}

/// Waits for a condition, but not beyond a time. Returns false if the run was stopped.
pub(super) fn wait(stage: &Stage<'_>, until: Duration, is_over: &dyn Fn() -> bool) -> bool {
    while stage.clock.elapsed() < until && !is_over() && stage.clock.sleep(POLL, &stage.stop) {}
    stage.stop.raised().is_none()
}

/// How many operations have ended, and how many connections were refused.
fn attempts(stage: &Stage<'_>) -> u64 {
    let operations = lock(&stage.operations).len() as u64;
    operations + lock(&stage.refusals).values().sum::<u64>()
}

/// A minority, which has the node that takes the writes at first, and then more often than not;
/// for some crashes and most power losses, all nodes. The first
/// partition isolates the leader, and the first power loss after each kind of write hits all nodes, so that a short run has these.
fn victims(stage: &Stage<'_>, fault: Disruption, is_first: bool, random: &mut Random) -> Vec<usize> {
    if let Some(victims) = stage.fixed_victims(fault) {
        return victims;
    }
    let mut nodes = stage.candidates(fault);
    if fault == Disruption::Crash && random.chance(0.25) && stage.cluster.survives_total_crash() {
        return nodes;
    }
    random.shuffle(&mut nodes);
    // Replicas make up for what a minority loses.
    if fault == Disruption::PowerLoss && (is_first || random.chance(0.75)) && stage.cluster.survives_total_crash() {
        return nodes;
    }
    let group = stage.next_group(fault);
    nodes.retain(|node| group.contains(node));
    let isolates_leader = is_first && fault == Disruption::Partition;
    let prefers_leader = random.chance(0.6) || is_first;
    let leader = prefers_leader.then(|| stage.writer()).flatten();
    nodes.order_by_number(|node| Some(*node) != leader);
    if fault == Disruption::Bridge {
        nodes.pop();
        return nodes;
    }
    let count = random.between(1, (nodes.len() as u64 - 1) / 2) as usize;
    nodes.truncate(if isolates_leader && leader.is_some() { 1 } else { count });
    nodes.sort_unstable();
    nodes
}

/// If possible, others than this fault has had: a system may be unable to work without one particular node.
fn new_victims(stage: &Stage<'_>, fault: Disruption, random: &mut Random) -> Vec<usize> {
    let windows = lock(&stage.windows).clone();
    let was_hit =
        |node: &usize| windows.iter().any(|of| of.kind == fault.id() && of.nodes.contains(&stage.nodes[*node]));
    let mut draw = || victims(stage, fault, false, random);
    let found = (0..MAX_VICTIM_DRAWS).map(|_| draw()).find(|nodes| !nodes.iter().any(was_hit));
    found.unwrap_or_else(draw)
}

fn switch(stage: &Stage<'_>, injection: &Injection, is_on: bool) -> Result<(), String> {
    let Injection { fault, victims, offset_ms, .. } = injection;
    let (cluster, count) = (stage.cluster, stage.nodes.len());
    let affected = if is_on { &victims[..] } else { &[] };
    let each = |act: &dyn Fn(usize) -> Result<(), String>| victims.iter().copied().try_for_each(act);
    match fault {
        Disruption::Crash if is_on => each(&|node| cluster.crash(node)).map(|()| stage.doubt_all_keys()),
        Disruption::Restart if is_on => each(&|node| cluster.terminate(node)).map(|()| stage.doubt_all_keys()),
        Disruption::BitRot | Disruption::Truncate if is_on => {
            let kind = fault.damage().expect("these faults damage files");
            each(&|node| cluster.damage(node, kind, injection.seed_of(node).unwrap_or_default()))?;
            stage.note_disk_changes(*fault, victims);
            stage.doubt_all_keys();
            Ok(())
        }
        Disruption::PowerLoss if is_on => {
            for &node in victims {
                cluster
                    .disk(node)
                    .into_iter()
                    .for_each(|disk| disk.seed_power_loss(injection.seed_of(node), injection.zero_tails));
            }
            let wait = |()| _ = stage.clock.sleep(STALL / victims.len() as u32, &stage.stop);
            each(&|node| cluster.stall_syncs(node).map(wait))?;
            each(&|node| cluster.cut_power(node))?;
            stage.note_disk_changes(*fault, victims);
            stage.doubt_all_keys();
            stage.end_lead_in();
            Ok(())
        }
        Disruption::Crash | Disruption::PowerLoss | Disruption::Restart | Disruption::BitRot | Disruption::Truncate => {
            std::thread::scope(|scope| {
                stage.doubt_all_keys();
                let restarts: Vec<_> = victims.iter().map(|&node| scope.spawn(move || cluster.restart(node))).collect();
                restarts.into_iter().try_for_each(|restart| restart.join().unwrap_or_else(|panic| resume_unwind(panic)))
            })
        }
        Disruption::Pause => each(&|node| cluster.pause(node, is_on)),
        Disruption::ClockJump => each(&|node| cluster.set_clock(node, offset_ms.filter(|_| is_on).unwrap_or(0))),
        Disruption::Partition => cluster.partition(affected),
        Disruption::OneWay | Disruption::Bridge if !is_on => cluster.cut_links(&[]),
        Disruption::OneWay => cluster.cut_links(&one_way(victims, count)),
        Disruption::Bridge => cluster.cut_links(&bridge(victims, count)),
        Disruption::Membership => cluster.exclude(affected),
        Disruption::Delay => cluster.delay(affected, LONGEST_DELAY),
        Disruption::Drop => cluster.drop_messages(affected, DROP_PROBABILITY),
    }
}

pub(super) fn open_window(stage: &Stage<'_>, kind: &str, victims: &[usize], offset_ms: Option<i64>) -> usize {
    let nodes = victims.iter().map(|&node| stage.nodes[node].clone()).collect();
    let (leader, mut windows) = (stage.leader(), lock(&stage.windows));
    lock(&stage.details).push(WindowDetails { leader, offset_ms, seed: None, zero_tails: false });
    windows.push(FaultWindow { kind: kind.to_owned(), nodes, start_ns: stage.clock.now_ns() as i64, end_ns: None });
    windows.len() - 1
}

pub(super) fn close_window(stage: &Stage<'_>, window: usize) {
    lock(&stage.windows)[window].end_ns = Some(stage.clock.now_ns() as i64);
}

/// Runs the user's command again and again until `end`. The fault lasts as long as the command does.
///
/// It is not killed at `end`, since it may still have to undo its fault. What it leaves running, such as a restarted
/// server, is in the group of `started`, and so lives until the run ends.
pub(super) fn run_command(
    stage: &Stage<'_>,
    script: &str,
    end: Duration,
    started: &mut Option<ChildProcess>,
) -> Result<(), String> {
    let Stage { trial, clock, stop, .. } = stage;
    let log_path = stage.folder.join("fault-command.log");
    let failed = |problem: &dyn std::fmt::Display| format!("--fault-command: {problem}; see {}", log_path.display());
    let log = File::options().create(true).append(true).open(&log_path).map_err(|error| failed(&error))?;
    let output = || log.try_clone().map_err(|error| failed(&error));
    for round in 1.. {
        let start = clock.elapsed() + trial.fault_interval.min(trial.duration / 2);
        let is_due = match &stage.replay {
            Some(replay) => replay.await_command(stage, round),
            None => start < end && clock.sleep_until(start, stop),
        };
        if !is_due {
            break;
        }
        let mut command = Command::new("/bin/sh");
        command.args(["-c", script]).env("CAUSET_FAULT_ROUND", round.to_string());
        // Its output is kept in the folder of the run.
        command.env_remove("CAUSET_PASSWORD");
        command.stdin(Stdio::null()).stdout(output()?).stderr(output()?);
        let window = open_window(stage, COMMAND, &[], None);
        let process = match started.take() {
            Some(mut earlier) => earlier.succeed_with(&mut command).map(|()| earlier),
            None => ChildProcess::spawn(&mut command),
        };
        let process = started.insert(process.map_err(|error| failed(&error))?);
        let status = loop {
            match process.exit_status() {
                Some(status) => break status,
                None if clock.elapsed() > end + COMMAND_GRACE => {
                    return Err(failed(&format!("it still ran {COMMAND_GRACE:?} after the clients had stopped")));
                }
                // After Ctrl-C too: only a second one kills the command.
                None => std::thread::sleep(Duration::from_millis(2)),
            }
        };
        close_window(stage, window);
        if !status.success() {
            return Err(failed(&status));
        }
    }
    Ok(())
}

/// Begins a fault at once, and takes these in turn. Each one, and each time between two, lasts up to twice the interval.
pub(super) fn alternate(stage: &Stage<'_>, faults: &[Disruption], end: Duration) -> Result<(), String> {
    let Stage { trial, clock, stop, cluster, .. } = stage;
    let mut random = Random::stream(trial.seed, faults[0].id());
    let deadline = |random: &mut Random| (clock.elapsed() + trial.fault_interval.mul_f64(2.0 * random.unit())).min(end);
    for &fault in faults.iter().cycle().take_while(|_| clock.elapsed() < end) {
        if fault == Disruption::Partition {
            let Grudge { victims, unheard } = grudge(stage.nodes.len(), &mut random);
            let window = open_window(stage, fault.id(), &victims, None);
            cluster.cut_links(&unheard)?;
            if !clock.sleep_until(deadline(&mut random), stop) {
                break;
            }
            note_effects(stage, fault, &victims);
            cluster.cut_links(&[])?;
            close_window(stage, window);
        } else {
            let (victims, until) = (targets(stage.nodes.len(), &mut random), deadline(&mut random));
            inject(stage, &Injection::draw(fault, victims, &mut random), &|| clock.sleep_until(until, stop))?;
        }
        if !clock.sleep_until(deadline(&mut random), stop) {
            break;
        }
    }
    Ok(())
}
