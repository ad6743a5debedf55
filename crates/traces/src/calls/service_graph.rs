//! Which service calls which.

use super::{Call, Family, SpanWeights};
use crate::store::{SpanStore, StoredSpan};
use causet_report::statistics::collected;
use foldhash::HashMap;
use petgraph::algo::kosaraju_scc;
use petgraph::graph::{DiGraph, NodeIndex};
use petgraph::visit::{Bfs, EdgeFiltered, Reversed, Walker};

/// The services of some traces that call or are called, and the calls between them.
#[derive(Clone, Debug, Default)]
pub struct ServiceGraph {
    graph: DiGraph<String, ServiceCalls>,
    nodes: HashMap<String, NodeIndex>,
}

/// The calls from one service to another.
#[derive(Clone, Debug, Default)]
pub struct ServiceCalls {
    /// The number of calls.
    pub calls: u64,
    /// The number of those that failed.
    pub errors: u64,
    /// The number of those in which both the callee and the calling span failed.
    pub propagated_errors: u64,
    /// How long the calls that ended took for the caller, in nanoseconds.
    pub latencies: Vec<u64>,
    /// For each of these, the position of the callee's span.
    pub callees: Vec<u32>,
}

impl ServiceCalls {
    #[inline]
    fn add(&mut self, call: Call<'_>, count: u64) {
        self.calls += count;
        if let Some(latency) = call.latency() {
            self.latencies.push(latency);
            self.callees.push(call.callee.index() as u32);
        }
        if call.has_failed() {
            self.errors += count;
            self.propagated_errors += count * u64::from(call.callee.has_failed() && call.caller.has_failed());
        }
    }
}

impl ServiceGraph {
    /// The graph of all calls of a store. O(spans).
    pub fn new(store: &SpanStore, family: &Family) -> Self {
        Self::of(store, Call::all(store, family))
    }

    pub fn of<'a>(store: &SpanStore, calls: impl Iterator<Item = Call<'a>>) -> Self {
        let mut services = Self::default();
        let between = calls.filter(|call| call.is_between_services());
        let pairs = between.map(|call| ([call.caller, call.callee].map(StoredSpan::service), call));
        let weights = SpanWeights::new(store);
        let add = |calls: &mut ServiceCalls, call: Call<'a>| calls.add(call, weights.count(call.callee));
        for (ends, calls) in collected(pairs, add) {
            let [caller, callee] = ends.map(|service| services.node(store.text(service)));
            services.graph.add_edge(caller, callee, calls);
        }
        services
    }

    fn node(&mut self, service: &str) -> NodeIndex {
        *self.nodes.entry(service.to_owned()).or_insert_with(|| self.graph.add_node(service.to_owned()))
    }

    /// The graph, for petgraph's algorithms: nodes have the names of the services, and edges lead from caller to callee.
    pub fn graph(&self) -> &DiGraph<String, ServiceCalls> {
        &self.graph
    }

    /// The same, without a copy.
    pub fn into_graph(self) -> DiGraph<String, ServiceCalls> {
        self.graph
    }

    /// The groups of services that call each other in a cycle, each sorted by name.
    pub fn cycles(&self) -> Vec<Vec<&str>> {
        // Unlike petgraph's other algorithm for components, this one does not recurse.
        let components = kosaraju_scc(&self.graph).into_iter().filter(|services| services.len() > 1);
        components
            .map(|services| causet_report::statistics::sorted(services.into_iter().map(|at| self.name(at))))
            .collect()
    }

    /// The services that a service calls, directly or through others, the nearest first.
    pub fn downstream(&self, service: &str) -> impl Iterator<Item = &str> + use<'_> {
        let reached = self.nodes.get(service).map(|&start| Bfs::new(&self.graph, start).iter(&self.graph));
        reached.into_iter().flatten().skip(1).map(|at| self.name(at))
    }

    /// The services to which errors of a service can spread: its callers that failed with it, their callers that failed
    /// with them, and so on. The nearest come first.
    pub fn affected_by(&self, service: &str) -> impl Iterator<Item = &str> + use<'_> {
        let mut search = self.nodes.get(service).map(|&start| Bfs::new(&self.graph, start));
        let failing = EdgeFiltered::from_fn(&self.graph, |edge| edge.weight().propagated_errors > 0);
        std::iter::from_fn(move || search.as_mut()?.next(Reversed(&failing))).skip(1).map(|at| self.name(at))
    }

    fn name(&self, node: NodeIndex) -> &str {
        &self.graph[node]
    }
}
