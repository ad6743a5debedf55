//! Registers in which each value that was read was written once: zones.
//!
//! P. Gibbons and E. Korach, "Testing shared memories" (SIAM J. Comput. 26(4), 1997), section 4: if it is known which
//! write each read returned, the history of a register is linearizable if and only if
//!
//! 1. no read returned before its write was called,
//! 2. no two *forward zones* overlap,
//! 3. no *backward zone* lies inside a forward zone.
//!
//! The *cluster* of a value consists of its write and its reads. Its zone lies between the earliest return and the
//! latest call in the cluster. It is a forward zone if the return comes first: then the register must hold the value
//! during the whole zone. Otherwise it is a backward zone, and one moment in it is sufficient.
//!
//! The initial value is a cluster whose write ended before all operations. A value that was never read may be written
//! many times: each such write is a separate cluster. A write that never returned can be omitted if its value was never
//! read. If its value was read, it took effect, and its return is not a constraint.
//!
//! The core of a violation consists, for each of the two clusters, of the write and the operations with the earliest
//! return and the latest call. Removing reads, or whole clusters, never invalidates an order, so if no valid order
//! exists for the core, none exists for the history.
//!
//! If times are plain ([`History::has_plain_times`]), they are compared directly, with calls before returns at equal
//! times; otherwise ranks are compared. Time O(n log n), to sort the zones.

use super::{Found, Watch, holds_if_intervals, violated};
use crate::history::{History, Numbers, OPEN, Operation, Status, Value};
use crate::order::Sort;
use crate::search::problem::{NEVER, Problem};
use crate::verdict::Because;

/// The index of an operation in the history, and the time of its call or return.
type Edge = (i64, Option<u32>);

/// The operations of a value.
#[derive(Clone, Copy)]
pub(super) struct Cluster {
    /// The first write.
    write: Option<u32>,
    reads: u32,
    /// Whether the first write certainly took effect.
    must: bool,
    /// Whether there are more writes.
    again: bool,
    write_call: i64,
    write_ret: i64,
    /// The earliest return and the latest call, with their operations.
    min_ret: Edge,
    max_call: Edge,
}

pub(super) const EMPTY: Cluster = Cluster {
    write: None,
    reads: 0,
    must: false,
    again: false,
    write_call: 0,
    write_ret: 0,
    min_ret: (OPEN, None),
    max_call: (i64::MIN, None),
};

impl Cluster {
    /// The cluster of the initial value, without its reads.
    pub(super) fn initial() -> Self {
        Self { min_ret: (i64::MIN, None), ..EMPTY }
    }

    /// The operation that was called last, if that was after a time.
    pub(super) fn called_after(&self, time: i64) -> Option<u32> {
        self.max_call.1.filter(|_| self.max_call.0 > time)
    }

    pub(super) fn add(&mut self, index: u32, call: i64, ret: i64) {
        if ret < self.min_ret.0 || self.min_ret.0 == OPEN {
            self.min_ret = (ret, Some(index));
        }
        if call > self.max_call.0 {
            self.max_call = (call, Some(index));
        }
    }

    pub(super) fn is_forward(&self) -> bool {
        self.min_ret.0 < self.max_call.0
    }

    fn parts(&self) -> [Option<u32>; 3] {
        [self.write, self.min_ret.1, self.max_call.1]
    }
}

/// A repeated write of a value.
struct Again {
    number: u32,
    index: u32,
    must: bool,
    call: i64,
    ret: i64,
}

pub(super) fn decide(
    initial: &Value,
    (read, write): (&str, &str),
    history: &History,
    indices: &[u32],
    watch: &Watch<'_>,
) -> Option<Found> {
    let is_read = |name: &str| if name == read { Some(true) } else { (name == write).then_some(false) };
    let functions: Vec<Option<bool>> = history.functions().iter().map(is_read).collect();
    let ops = history.operations();
    let reads = |index: u32| functions[ops[index as usize].function as usize];
    let mut zones = Zones::new(initial, indices.len());
    if history.has_plain_times() {
        let mut taken = Vec::with_capacity(AHEAD);
        for indices in indices.chunks(AHEAD) {
            watch.go_on(0)?;
            taken.clear();
            for &index in indices {
                let op = &ops[index as usize];
                taken.push(Taken::new(op, index, reads(index)?, op.call, op.ret));
            }
            taken.iter().try_for_each(|taken| zones.take(taken))?;
        }
        return zones.judge(watch, || Some(Found::Holds)).map(|found| explain(found, history));
    }
    // Reads with an unknown output add no constraint.
    let mut classes = Vec::with_capacity(indices.len());
    for (i, &index) in indices.iter().enumerate() {
        watch.go_on(i)?;
        classes.push(u32::from(reads(index)?));
    }
    let problem = Problem::order(history, indices, &classes, |class| class == 1, watch.ties);
    for (i, item) in problem.items.iter().enumerate() {
        watch.go_on(i)?;
        let ret = if item.ret == NEVER { OPEN } else { i64::from(item.ret) };
        let op = &ops[item.index as usize];
        zones.take(&Taken::new(op, item.index, item.class == 1, i64::from(item.call), ret))?;
    }
    zones.judge(watch, || holds_if_intervals(&problem)).map(|found| explain(found, history))
}

/// Operations of one key are far apart in memory, so this many are fetched at once.
const AHEAD: usize = 64;

/// The relevant fields of an operation.
struct Taken<'h> {
    value: &'h Value,
    /// The value, if it is an integer.
    int: Option<i64>,
    call: i64,
    ret: i64,
    index: u32,
    reads: bool,
    must: bool,
}

impl<'h> Taken<'h> {
    #[inline]
    fn new(op: &'h Operation, index: u32, reads: bool, call: i64, ret: i64) -> Self {
        let value = if reads { &op.output } else { &op.input };
        let int = if let Value::Int(int) = value { Some(*int) } else { None };
        Self { value, int, call, ret, index, reads, must: op.status == Status::Ok }
    }
}

struct Zones<'h> {
    numbers: Numbers<&'h Value>,
    start: u32,
    clusters: Vec<Cluster>,
    again: Vec<Again>,
}

impl<'h> Zones<'h> {
    fn new(initial: &'h Value, operations: usize) -> Self {
        let mut numbers = Numbers::with_capacity(operations / 2);
        let start = numbers.of(initial);
        let mut clusters = Vec::with_capacity(operations / 2 + 1);
        clusters.push(Cluster::initial());
        Self { numbers, start, clusters, again: Vec::new() }
    }

    /// Adds an operation to the cluster of its value; `None` if a read could have returned several writes.
    #[inline]
    fn take(&mut self, taken: &Taken<'h>) -> Option<()> {
        let Taken { index, reads, must, call, ret, .. } = *taken;
        if reads && !must {
            return Some(());
        }
        let number = match taken.int {
            Some(int) => self.numbers.of_int(int),
            None => self.numbers.of(taken.value),
        };
        if number as usize == self.clusters.len() {
            self.clusters.push(EMPTY);
        }
        let cluster = &mut self.clusters[number as usize];
        if reads {
            cluster.reads += 1;
            cluster.add(index, call, ret);
        } else if cluster.write.is_some() {
            cluster.again = true;
            self.again.push(Again { number, index, must, call, ret });
        } else {
            (cluster.write, cluster.must, cluster.write_call, cluster.write_ret) = (Some(index), must, call, ret);
        }
        let twice = cluster.again || (number == self.start && cluster.write.is_some());
        (cluster.reads == 0 || !twice).then_some(())
    }

    fn judge(mut self, watch: &Watch<'_>, holds: impl Fn() -> Option<Found>) -> Option<Found> {
        let (mut forward, mut backward): (Vec<Cluster>, Vec<Cluster>) = (Vec::new(), Vec::new());
        let mut put = |zone: Cluster| if zone.is_forward() { forward.push(zone) } else { backward.push(zone) };
        let mut violated = None;
        for (number, cluster) in self.clusters.iter_mut().enumerate() {
            watch.go_on(number)?;
            let is_start = number as u32 == self.start;
            match cluster.write {
                None if cluster.reads > 0 && !is_start => violated = violated.or(found(&[cluster.min_ret.1])),
                None if cluster.reads > 0 || is_start => put(*cluster),
                // The value was never read, as was checked when the operations were added.
                Some(_) if is_start => put(Cluster::initial()),
                _ => {}
            }
            let Some(write) = cluster.write.filter(|_| cluster.reads > 0 || cluster.must) else { continue };
            if cluster.reads > 0 && cluster.min_ret.0 < cluster.write_call {
                violated = violated.or(found(&[cluster.write, cluster.min_ret.1]));
            }
            let mut zone = if cluster.reads > 0 { *cluster } else { Cluster { write: Some(write), ..EMPTY } };
            zone.add(write, cluster.write_call, cluster.write_ret);
            put(zone);
        }
        for Again { number, index, must, call, ret } in self.again {
            if must && self.clusters[number as usize].reads == 0 {
                let mut zone = Cluster { write: Some(index), ..EMPTY };
                zone.add(index, call, ret);
                put(zone);
            }
        }
        violated.or_else(|| overlapping(forward, &backward).and_then(super::violated)).or_else(holds)
    }
}

fn found(operations: &[Option<u32>]) -> Option<Found> {
    violated(operations.iter().flatten().copied().collect())
}

/// A violation of a single operation is a read of a value that was never written.
fn explain(found: Found, history: &History) -> Found {
    match found {
        Found::Violated { core, .. } if core.len() == 1 => {
            let (index, op) = (core[0], history.operation(core[0]));
            let text =
                format!("`{}` returned {}, which was never written", history.function(index as usize), op.output);
            Found::Violated { core, because: vec![Because { kind: "never-written", from: index, to: None, text }] }
        }
        found => found,
    }
}

/// The operations of two zones for which no valid order exists.
pub(super) fn overlapping(mut forward: Vec<Cluster>, backward: &[Cluster]) -> Option<Vec<u32>> {
    let both = |a: &Cluster, b: &Cluster| Some(a.parts().into_iter().chain(b.parts()).flatten().collect());
    if !forward.is_sorted_by_key(|zone| zone.min_ret.0) {
        forward.order_by_number(|zone| zone.min_ret.0);
    }
    for pair in forward.windows(2) {
        if pair[1].min_ret.0 < pair[0].max_call.0 {
            return both(&pair[0], &pair[1]);
        }
    }
    for zone in backward {
        let around = forward.partition_point(|around| around.min_ret.0 < zone.max_call.0);
        if let Some(around) = around.checked_sub(1).map(|at| &forward[at])
            && zone.min_ret.0 < around.max_call.0
        {
            return both(zone, around);
        }
    }
    None
}
