//! Compares an explanation, and trivial guesses, with the truth.

use super::truth::{TrueAnswers, TrueWindow};
use causet_report::outcome::{FaultWindow, Mechanism, Why};

/// How far aligned clocks may be off.
const TOLERANCE: i64 = 3_000_000;

/// Which answers for a run are right.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Marks {
    /// Whether the mechanism is.
    pub mechanism: bool,
    /// Whether the node is.
    pub node: bool,
    /// Whether the fault is a needed one; if none is needed, whether none is named.
    pub fault: bool,
}

/// Marks an explanation.
pub fn marks(why: &Why, mechanism: Mechanism, truth: &TrueAnswers) -> Marks {
    let fault = match &why.fault {
        Some(fault) => truth.window_behind(fault).is_some_and(|window| window.is_needed),
        None => truth.chance_of_fault().is_none(),
    };
    Marks { mechanism: why.mechanism == mechanism, node: why.node.is_some() && why.node == truth.node, fault }
}

impl TrueAnswers {
    /// How likely a window that is chosen at random is a needed one; `None` if none is needed.
    pub fn chance_of_fault(&self) -> Option<f64> {
        let needed = self.windows.iter().filter(|window| window.is_needed).count();
        (needed > 0).then(|| needed as f64 / self.windows.len() as f64)
    }

    /// Whether the window of the last crash or lost message before the violation is a needed one.
    pub fn is_latest_fault_needed(&self) -> bool {
        let latest = |window: &TrueWindow| {
            let harms = window
                .effects
                .iter()
                .filter(|(harm, time, _)| matches!(&**harm, "crash" | "lost") && *time <= self.onset_ns as i64);
            harms.map(|(_, time, _)| *time).max()
        };
        self.windows
            .iter()
            .filter(|window| latest(window).is_some())
            .max_by_key(|window| latest(window))
            .is_some_and(|window| window.is_needed)
    }

    /// The one window that an inferred fault stands for: that with the most effects of its kind, in its time and on its
    /// nodes. Clocks and disks leave no effects, so their windows must only overlap.
    fn window_behind(&self, fault: &FaultWindow) -> Option<&TrueWindow> {
        let (from, until) = (fault.start_ns - TOLERANCE, fault.end_ns.map_or(i64::MAX, |end| end + TOLERANCE));
        let harms: &[&str] = match &*fault.kind {
            "crash" if fault.end_ns.is_none() => &["crash", "lost"],
            "crash" => &["crash"],
            "partition" | "drop" => &["lost"],
            "delay" | "pause" => &["delayed"],
            "duplicate" => &["duplicated"],
            _ => &[],
        };
        let weight = |TrueWindow { window, effects, .. }: &TrueWindow| {
            let is_here = |nodes: &[String]| nodes.iter().any(|node| fault.nodes.contains(node));
            let fits = |(harm, time, nodes): &&(String, i64, [String; 2])| {
                harms.contains(&&**harm) && (from..=until).contains(time) && is_here(nodes)
            };
            let is_same_part =
                ["clock", "disk"].iter().any(|part| fault.kind.contains(part) && window.kind.contains(part));
            let overlaps = window.start_ns <= until && window.end_ns.is_none_or(|end| end >= from);
            effects.iter().filter(fits).count() + usize::from(is_same_part && overlaps && is_here(&window.nodes))
        };
        self.windows.iter().filter(|window| weight(window) > 0).max_by_key(|window| weight(window))
    }
}
