//! Ambushes: chains of fault windows. An event of the system opens each window, after the previous one has opened.
//!
//! Plain random schedules miss bugs that need several faults at the right moments, for example: crash the server that
//! was just elected, then partition the next leader after its first commit. The seed determines every part of a chain:
//! the events (only a few kinds in each run, so that the faults hit related moments), the faults, the affected nodes,
//! the delays and the durations.

use super::faults::{self, Fault};
use super::schedule::{Cue, When, Window, WindowId, log_uniform, random_server, random_side};
use super::{MILLISECOND, SECOND};
use crate::node::{Cluster, NodeId, Random};

/// The kinds of faults that can target one server at one moment.
const SHARP: &[&str] =
    &["crash", "crash", "pause", "partition", "partition", "one-way", "ring", "clog", "slow-disk", "slow-disk"];

/// Draws up to three chains. `first` is the number of their first window; `tolerated` says which kinds of faults
/// are allowed.
pub fn ambushes(
    seed: u64,
    first: WindowId,
    cluster: Cluster,
    (from_ns, until_ns): (u64, u64),
    triggers: &[&'static str],
    tolerated: impl Fn(&str) -> bool,
) -> Vec<Window> {
    let mut random = Random::stream(seed, "ambush");
    let sharp: Vec<&'static Fault> =
        SHARP.iter().filter(|id| tolerated(id)).filter_map(|id| faults::by_id(id)).collect();
    // Only a few kinds of events, so that the faults of a run are related.
    let focus: Vec<&'static str> = (0..random.between(1, 3)).filter_map(|_| random.pick(triggers).copied()).collect();
    if focus.is_empty() || sharp.is_empty() {
        return Vec::new();
    }
    let mut windows = Vec::new();
    for _ in 0..random.between(1, 3) {
        let mut after = None;
        for link in 0..random.between(1, 4) {
            let (Some(fault), Some(note)) = (random.pick(&sharp), random.pick(&focus)) else { break };
            let when = if link == 0 && random.chance(0.3) {
                When::At(random.between(from_ns, until_ns))
            } else {
                let most = if link == 0 { 16 } else { 3 };
                let count = small(&mut random, most);
                let lag_ns =
                    if random.chance(0.5) { 0 } else { log_uniform(&mut random, MILLISECOND / 4, SECOND / 10) };
                let named = random.chance(0.25);
                When::On(Cue { after, lag_ns, named, ..Cue::new(note, count) })
            };
            let nodes = whom(&mut random, cluster, fault.entry.id, &when);
            let duration_ns = log_uniform(&mut random, MILLISECOND, 2 * SECOND);
            after = Some(first + windows.len());
            let amount = fault.knob.default;
            windows.push(Window { fault: fault.entry.id, nodes, role: None, when, duration_ns, amount });
        }
    }
    windows
}

/// Draws many short faults that events of one kind trigger. Most of them delay messages by a few milliseconds, so that
/// the messages arrive in a later phase of the protocol. Random windows are too rare and too long for this.
pub fn dense(seed: u64, cluster: Cluster, triggers: &[&'static str], tolerated: impl Fn(&str) -> bool) -> Vec<Window> {
    let mut random = Random::stream(seed, "dense");
    let Some(note) = random.pick(triggers).copied() else { return Vec::new() };
    let others: Vec<&str> = ["clog", "one-way", "crash", "pause"].into_iter().filter(|id| tolerated(id)).collect();
    let (mut count, step) = (0, random.between(1, 40));
    let longest = random.between(3 * MILLISECOND, 40 * MILLISECOND);
    let mut windows = Vec::new();
    for _ in 0..random.between(20, 60) {
        let kind =
            if random.chance(0.85) && tolerated("stall") { "stall" } else { random.pick(&others).unwrap_or(&"") };
        let Some(fault) = faults::by_id(kind) else { break };
        count += random.between(1, step);
        let named = random.chance(0.5);
        let lag_ns = if random.chance(0.7) { 0 } else { random.below(2 * MILLISECOND) };
        let when = When::On(Cue { lag_ns, named, ..Cue::new(note, count) });
        let nodes = if random.chance(0.9) { Vec::new() } else { vec![random_server(&mut random, cluster)] };
        let duration_ns = random.between(MILLISECOND / 2, longest);
        let amount = fault.knob.default;
        windows.push(Window { fault: fault.entry.id, nodes, role: None, when, duration_ns, amount });
    }
    windows
}

/// Usually the server that made the note; otherwise any server, or one side of a partition.
fn whom(random: &mut Random, cluster: Cluster, fault: &str, when: &When) -> Vec<NodeId> {
    let aimed = matches!(when, When::On(_));
    if aimed && random.chance(0.6) {
        return Vec::new();
    }
    if matches!(fault, "partition" | "one-way") {
        random_side(random, cluster)
    } else {
        vec![random_server(random, cluster)]
    }
}

/// Draws a number from 1 to `most`, preferring small ones: some events happen once in a run, others constantly.
fn small(random: &mut Random, most: u64) -> u64 {
    let most = if random.chance(0.4) { 1 } else { random.between(1, most) };
    random.between(1, most)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chains_hold_together() {
        let cluster = Cluster::new(3, 2);
        let mut links = 0;
        for seed in 0..200 {
            let windows = ambushes(seed, 7, cluster, (SECOND, 2 * SECOND), &["elected", "commit"], |id| id != "pause");
            assert!(!windows.is_empty());
            for (at, window) in windows.iter().enumerate() {
                assert_ne!(window.fault, "pause");
                assert!((MILLISECOND..=2 * SECOND).contains(&window.duration_ns));
                if let When::On(Cue { after: Some(after), .. }) = window.when {
                    assert_eq!(after, 7 + at - 1);
                    links += 1;
                }
            }
        }
        assert!(links > 200, "{links}");
        assert!(ambushes(1, 0, cluster, (0, 1), &[], |_| true).is_empty());
    }
}
