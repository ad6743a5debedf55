//! The history of a run: the operations of the clients as the clients saw them, with the attempts of each operation.
//!
//! The simulator, the script player and real clients all use this module, so that all histories are checked alike.

use super::{ClientOperation, Cluster, NodeId, Response, Role};

/// An operation that a client performed.
#[derive(Clone, Debug)]
pub struct Performed {
    /// The client.
    pub client: NodeId,
    /// The process in the history. A client whose operation stays pending continues as a new process.
    pub process: String,
    /// The operation.
    pub operation: ClientOperation,
    /// When the client called the operation, in true time.
    pub call_ns: u64,
    /// None while the operation is pending.
    pub return_ns: Option<u64>,
    /// The response that the client received.
    pub outcome: Response,
    /// The requests to servers, in order.
    pub attempts: Vec<Attempt>,
    /// The operation's span in the exported traces; 0 if there are none.
    pub span_id: u64,
}

/// One request of an operation to one server.
#[derive(Clone, Debug)]
pub struct Attempt {
    /// The server.
    pub server: NodeId,
    /// When the request was sent, in true time.
    pub start_ns: u64,
    /// When the next attempt began or the operation ended.
    pub end_ns: Option<u64>,
}

#[derive(Clone, Debug, Default)]
struct ClientState {
    busy: bool,
    /// The index of the current operation among all performed ones; `None` for the administrator.
    current: Option<usize>,
    /// The number of the client's operations that stayed pending.
    pending: u32,
}

/// The operations of all clients of a run, without those of the administrator.
#[derive(Debug)]
pub struct Operations {
    cluster: Cluster,
    clients: Vec<ClientState>,
    performed: Vec<Performed>,
}

impl Operations {
    /// Creates an empty history.
    pub fn new(cluster: Cluster) -> Self {
        Self { cluster, clients: vec![ClientState::default(); cluster.len()], performed: Vec::new() }
    }

    /// Whether a client has an unfinished operation.
    pub fn is_busy(&self, client: NodeId) -> bool {
        self.clients[client.index()].busy
    }

    /// A client calls an operation. Returns the name of its process.
    pub fn begin(&mut self, client: NodeId, operation: &ClientOperation, now: u64) -> String {
        let state = &mut self.clients[client.index()];
        assert!(!state.busy, "a client has one operation at a time");
        state.busy = true;
        let name = self.cluster.name(client);
        let process = if state.pending == 0 { name.to_string() } else { format!("{name}/{}", state.pending) };
        if self.cluster.role(client) == Role::Client {
            state.current = Some(self.performed.len());
            self.performed.push(Performed {
                client,
                process: process.clone(),
                operation: operation.clone(),
                call_ns: now,
                return_ns: None,
                outcome: Response::Unknown,
                attempts: Vec::new(),
                span_id: 0,
            });
        }
        process
    }

    fn current(&mut self, client: NodeId) -> Option<&mut Performed> {
        self.clients[client.index()].current.map(|at| &mut self.performed[at])
    }

    /// Sets the span of a client's current operation.
    pub fn set_span(&mut self, client: NodeId, span_id: u64) {
        if let Some(performed) = self.current(client) {
            performed.span_id = span_id;
        }
    }

    /// A client sends its current operation to a server.
    pub fn attempt(&mut self, client: NodeId, server: NodeId, now: u64) {
        if let Some(performed) = self.current(client) {
            if let Some(last) = performed.attempts.last_mut() {
                last.end_ns = Some(now);
            }
            performed.attempts.push(Attempt { server, start_ns: now, end_ns: None });
        }
    }

    /// The current operation of a client ends.
    pub fn complete(&mut self, client: NodeId, outcome: Response, now: u64) {
        let is_unknown = outcome == Response::Unknown;
        if let Some(performed) = self.current(client) {
            if let Some(last) = performed.attempts.last_mut() {
                last.end_ns = Some(now);
            }
            performed.return_ns = (!is_unknown).then_some(now);
            performed.outcome = outcome;
        }
        let state = &mut self.clients[client.index()];
        state.pending += u32::from(state.current.is_some() && is_unknown);
        (state.busy, state.current) = (false, None);
    }

    /// All operations, in the order of their calls.
    pub fn performed(&self) -> &[Performed] {
        &self.performed
    }

    /// All operations, in the order of their calls.
    pub fn into_performed(self) -> Vec<Performed> {
        self.performed
    }
}

/// Finds a client, or a kind of operation, without any success among the operations called from a given time on.
/// Returns a description with the number of calls. Clients and kinds without calls are ignored.
pub fn never_successful(performed: &[Performed], from_ns: u64, cluster: Cluster) -> Option<String> {
    let called = || performed.iter().filter(|of| of.call_ns >= from_ns);
    let failed = |what: &str, group: &dyn Fn(&Performed) -> bool| {
        let (calls, successes) = called().filter(|of| group(of)).fold((0, 0), |(calls, successes), of| {
            (calls + 1, successes + u64::from(matches!(of.outcome, Response::Ok(_))))
        });
        (calls > 0 && successes == 0).then(|| format!("none of {calls} {what} succeeded"))
    };
    let mut functions: Vec<&str> = called().map(|of| &*of.operation.function).collect();
    functions.sort_unstable();
    functions.dedup();
    let all = failed("operations", &|_| true);
    let kinds =
        functions.into_iter().filter_map(|kind| failed(&format!("`{kind}`"), &|of| of.operation.function == kind));
    let clients =
        cluster.clients().filter_map(|c| failed(&format!("operations of {}", cluster.name(c)), &|of| of.client == c));
    all.into_iter().chain(kinds).chain(clients).next()
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_checkers::history::Value;

    #[test]
    fn a_pending_operation_ends_its_process() {
        let mut operations = Operations::new(Cluster::new(1, 1));
        let read = ClientOperation::new("read", None, Value::Nil);
        let client = NodeId(1);
        assert_eq!(operations.begin(client, &read, 1), "c1");
        operations.attempt(client, NodeId(0), 2);
        operations.attempt(client, NodeId(0), 3);
        operations.complete(client, Response::Unknown, 4);
        assert_eq!(operations.begin(client, &read, 5), "c1/1");
        let first = &operations.performed()[0];
        assert_eq!((first.return_ns, first.attempts[0].end_ns, first.attempts[1].end_ns), (None, Some(3), Some(4)));
    }

    #[test]
    fn each_client_and_each_kind_must_succeed() {
        let cluster = Cluster::new(1, 2);
        let run = |calls: &[(u16, &'static str, Response)]| {
            let mut operations = Operations::new(cluster);
            for (client, function, outcome) in calls {
                let operation = ClientOperation::new(*function, None, Value::Nil);
                operations.begin(NodeId(*client), &operation, 10);
                operations.complete(NodeId(*client), outcome.clone(), 11);
            }
            never_successful(operations.performed(), 10, cluster)
        };
        let (ok, fail) = (Response::Ok(Value::Nil), Response::Fail);
        assert_eq!(run(&[(1, "get", ok.clone()), (2, "get", ok.clone())]), None);
        let writes = run(&[(1, "get", ok.clone()), (1, "put", fail.clone()), (2, "put", Response::Unknown)]);
        assert_eq!(writes.as_deref(), Some("none of 2 `put` succeeded"));
        let client = run(&[(1, "get", ok), (2, "get", fail.clone())]);
        assert_eq!(client.as_deref(), Some("none of 1 operations of c2 succeeded"));
        assert_eq!(run(&[(1, "get", fail)]).as_deref(), Some("none of 1 operations succeeded"));
    }
}
