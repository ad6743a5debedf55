//! Checks what the nodes of a program report about each other and about their own past.
//!
//! An invariant is a type of report and a name, such as `agree leader`. Each violation contradicts one earlier report:
//!
//! | report | is checked against |
//! |---|---|
//! | `agree` | the first report with that name and key, from any node |
//! | `recovered` | that node's greatest `promise` with that name and key |
//! | `progress`, at the end of the run | the greatest value that any node reported before the faults ended |

use super::reports::{Canonical, Claim, Integer, NodeReport, Position};
use super::server::Server;
use super::session::{Pool, Session};
use crate::maelstrom::agreements::for_key;
use crate::maelstrom::message::{contrast, excerpt};
use crate::runner::lock;
use causet_report::units::show_seconds;
use causet_systems::node::{AnyNode, AnyWatch, Broken, Cluster, NodeId, Note, Precedents};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};

/// What a report establishes, and later ones must respect.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Fact {
    Agreed { name: &'static str, key: Canonical },
    Promised { node: NodeId, name: &'static str, key: Canonical },
    Goal { name: &'static str },
}

/// The step in which a node made a report.
#[derive(Clone, Copy)]
struct Origin {
    node: NodeId,
    true_ns: u64,
}

struct Earlier<V> {
    value: V,
    origin: Origin,
}

/// The watch of one run.
pub(super) struct Invariants {
    pool: Arc<Pool>,
    session: Arc<Mutex<Session>>,
    cluster: Cluster,
    agreed: BTreeMap<Fact, Earlier<Canonical>>,
    promised: BTreeMap<Fact, Earlier<Position>>,
    goals: BTreeMap<&'static str, Earlier<Integer>>,
    have_faults_ended: bool,
    /// A node that has lost its data may contradict itself, and may never catch up.
    is_data_destroyed: bool,
    /// Only the first violation of each invariant is reported.
    violated: BTreeSet<&'static str>,
    /// The violations that the host has yet to take.
    found: VecDeque<(Broken, Fact)>,
    precedents: Precedents,
}

impl Invariants {
    pub(super) fn new(pool: Arc<Pool>, session: Arc<Mutex<Session>>, cluster: Cluster) -> Self {
        Self {
            pool,
            session,
            cluster,
            agreed: BTreeMap::new(),
            promised: BTreeMap::new(),
            goals: BTreeMap::new(),
            have_faults_ended: false,
            is_data_destroyed: false,
            violated: BTreeSet::new(),
            found: VecDeque::new(),
            precedents: Precedents::default(),
        }
    }

    fn take(&mut self, report: &NodeReport, origin: Origin) {
        let name = report.name;
        lock(&self.session).coverage.add_report(report);
        match &report.claim {
            Claim::Agree { key, value } => self.agree(name, key, value, origin),
            Claim::Promise { key, value } => self.promise(name, key, value, origin),
            Claim::Recovered { key, value } => self.recovered(name, key, value, origin),
            Claim::Progress(value) => self.progress(name, *value, origin),
            Claim::Sometimes { .. } => {}
        }
    }

    /// Invariants hold only if some report could have been wrong.
    fn note_comparison(&self) {
        self.pool.has_invariants.store(true, Ordering::Relaxed);
    }

    fn agree(&mut self, name: &'static str, key: &Canonical, value: &Canonical, origin: Origin) {
        if self.is_data_destroyed {
            return;
        }

        let fact = Fact::Agreed { name, key: key.clone() };
        let Some(first) = self.agreed.get(&fact) else {
            self.precedents.first(&fact, format_args!("reported {}{}", excerpt(&value.0), for_key(&key.0)));
            self.agreed.insert(fact, Earlier { value: value.clone(), origin });
            return;
        };

        self.note_comparison();
        if first.value != *value {
            let [later, earlier] = contrast(&value.0, &first.value.0);
            let later = self.describe(origin, &format!("reported {later}{}", for_key(&key.0)));
            let earlier = self.describe(first.origin, &format!("had reported {earlier}"));
            self.violate("agree", name, format!("{later}, but {earlier}"), fact);
        }
    }

    fn promise(&mut self, name: &'static str, key: &Canonical, value: &Position, origin: Origin) {
        let fact = Fact::Promised { node: origin.node, name, key: key.clone() };
        if self.promised.get(&fact).is_none_or(|greatest| greatest.value < *value) {
            self.precedents.latest(&fact, format_args!("promised {}{}", excerpt(&value.to_string()), for_key(&key.0)));
            self.promised.insert(fact, Earlier { value: value.clone(), origin });
        }
    }

    fn recovered(&mut self, name: &'static str, key: &Canonical, value: &Position, origin: Origin) {
        let fact = Fact::Promised { node: origin.node, name, key: key.clone() };
        let Some(greatest) = self.promised.get(&fact) else { return };

        self.note_comparison();
        lock(&self.session).coverage.add_checked_promise(name);
        if *value < greatest.value {
            let [recovered, promised] = contrast(&value.to_string(), &greatest.value.to_string());
            let recovery = self.describe(origin, &format!("recovered {recovered}{}", for_key(&key.0)));
            let promise = self.describe(greatest.origin, &format!("had promised {promised}"));
            self.violate("recovered", name, format!("{recovery}, but {promise}"), fact);
        }
    }

    fn progress(&mut self, name: &'static str, value: Integer, origin: Origin) {
        if !self.have_faults_ended && self.goals.get(name).is_none_or(|goal| goal.value < value) {
            if self.goals.contains_key(name) {
                self.note_comparison();
                lock(&self.session).coverage.add_raised_goal(name);
            }
            self.precedents.latest(Fact::Goal { name }, format_args!("reached {}", value.0));
            self.goals.insert(name, Earlier { value, origin });
        }
    }

    /// The names of the goals that a server has not reached since its last start.
    fn missed_goals(&self, server: &Server) -> Vec<&'static str> {
        if self.is_data_destroyed {
            return Vec::new();
        }
        let missed = self.goals.iter().filter(|(name, goal)| server.progress(name) < Some(goal.value));
        missed.map(|(name, _)| *name).collect()
    }

    fn describe(&self, origin: Origin, action: &str) -> String {
        format!("{} {action} at {}", self.cluster.name(origin.node), show_seconds(origin.true_ns))
    }

    fn violate(&mut self, kind: &str, name: &str, detail: String, against: Fact) {
        let invariant = self.pool.invariant(kind, name);
        if self.violated.insert(invariant) {
            self.found.push_back((Broken { invariant, detail }, against));
        }
    }
}

impl AnyWatch for Invariants {
    /// Only the simulator hosts this watch, and it passes the time.
    fn after(&mut self, node: NodeId, server: &dyn AnyNode, notes: &[&Note]) -> Result<(), Broken> {
        self.after_at(0, node, server, notes)
    }

    fn after_at(&mut self, true_ns: u64, node: NodeId, server: &dyn AnyNode, _: &[&Note]) -> Result<(), Broken> {
        for report in own(server).reports() {
            self.take(report, Origin { node, true_ns });
        }
        self.next_violation().map_or(Ok(()), Err)
    }

    fn at_end(&mut self, node: NodeId, server: &dyn AnyNode) -> Result<(), Broken> {
        let server = own(server);
        for name in self.missed_goals(server) {
            let state = match server.progress(name) {
                Some(Integer(reached)) => format!("was still at {reached} when the run ended"),
                None => "reported no value after its last start".to_owned(),
            };
            let goal = &self.goals[name];
            let goal = self.describe(goal.origin, &format!("had reached {}", goal.value.0));
            let detail = format!("{} {state}, but {goal}", self.cluster.name(node));
            self.violate("progress", name, detail, Fact::Goal { name });
        }
        self.next_violation().map_or(Ok(()), Err)
    }

    fn next_violation(&mut self) -> Option<Broken> {
        let (broken, against) = self.found.pop_front()?;
        self.precedents.cite(against);
        Some(broken)
    }

    fn faults_ended(&mut self) {
        self.have_faults_ended = true;
    }

    fn data_destroyed(&mut self, node: NodeId) {
        self.is_data_destroyed = true;
        self.promised.retain(|fact, _| !matches!(fact, Fact::Promised { node: owner, .. } if *owner == node));
        lock(&self.session).coverage.add_destroyed_data();
    }

    fn precedents(&mut self, visit: &mut dyn FnMut(&mut Precedents)) {
        visit(&mut self.precedents);
    }

    fn unsettled(&self, live: &[(NodeId, &dyn AnyNode)]) -> Option<String> {
        live.iter().find_map(|(node, server)| {
            let name = *self.missed_goals(own(*server)).first()?;
            Some(format!("{} is behind in `{name}`", self.cluster.name(*node)))
        })
    }
}

fn own(server: &dyn AnyNode) -> &Server {
    server.process().downcast_ref().expect("a program's watch looks at its own servers")
}
