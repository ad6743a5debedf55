//! The server side of a replicated state machine: clients that wait for a response, and the detection of duplicate
//! requests.

use super::client::{ClientMessage, Reply, Result};
use super::machine::{Applied, Command, Request, StateMachine, Store};
use crate::node::{Broken, ClientOperation, Cluster, Effects, NodeId, Precedents, Random, SpanToken, broken};
use causet_checkers::history::Value;
use std::collections::BTreeMap;

/// A client that waits for a response.
#[derive(Clone, Copy, Debug)]
pub struct Waiting {
    /// The client.
    pub client: NodeId,
    /// Number of its request.
    pub sequence: u64,
    /// The span of the request, which ends with the response.
    pub span: SpanToken,
}

impl Waiting {
    /// Keeps the span of this step open until the client gets its response.
    pub fn new<M, R>(client: NodeId, sequence: u64, out: &mut Effects<'_, M, R>) -> Self {
        Self { client, sequence, span: out.keep() }
    }
}

/// A read that waits, with its query.
pub type Reader<S> = (Waiting, <S as StateMachine>::Query);

/// Responds to a client, in the span of its request.
pub fn answer<M: ClientMessage, R>(waiting: Waiting, result: Result<M::Machine>, out: &mut Effects<'_, M, R>) {
    out.resume(waiting.span);
    out.send(waiting.client, M::reply(Reply { sequence: waiting.sequence, result }));
}

/// Refers a client to the leader.
pub fn redirect<M: ClientMessage, R>(
    client: NodeId,
    sequence: u64,
    leader: Option<NodeId>,
    out: &mut Effects<'_, M, R>,
) {
    out.send(client, M::reply(Reply { sequence, result: Result::Redirect(leader) }));
}

/// Decides whether to propose the command of a request. If not, responds to the client where necessary and returns
/// `None`. With `once`, requests that were performed or are already proposed are not proposed again; `under_way` is the
/// client's last proposed request. `most` limits the bytes of uncommitted proposals.
pub fn admit<M: ClientMessage, R>(
    store: &Store<M::Machine>,
    waiting: Waiting,
    request: Request<M::Machine>,
    (under_way, bytes): (Option<u64>, usize),
    (once, most): (bool, usize),
    out: &mut Effects<'_, M, R>,
) -> Option<Command<M::Machine>> {
    match store.known(waiting.client.0, waiting.sequence).filter(|_| once) {
        Some(Applied::Before(result)) => {
            answer(waiting, Result::Done(result), out);
            return None;
        }
        Some(_) => return None,
        None => {}
    }
    let command = request.command(waiting.client, waiting.sequence)?;
    if once && under_way.is_some_and(|last| last >= waiting.sequence) {
        return None;
    }
    if command.size() > most {
        answer(waiting, Result::Refused, out);
        return None;
    }
    if bytes + command.size() > most {
        answer(waiting, Result::Busy, out);
        return None;
    }
    Some(command)
}

/// A performed request: its position in the log, its client and its number.
pub type Executed = (u64, u16, u64);

/// Performs a committed command. Without `once`, sessions are ignored, which is a known bug.
pub fn perform<S: StateMachine>(
    store: &mut Store<S>,
    at: u64,
    command: &Command<S>,
    once: bool,
    executed: &mut Vec<Executed>,
) -> Applied<S::Answer> {
    let applied = if once { store.apply(command) } else { Applied::Now(store.perform(command)) };
    if matches!(applied, Applied::Now(_)) && command.sequence > 0 {
        executed.push((at, command.client, command.sequence));
    }
    applied
}

/// The invariant that no request is performed at two positions of the log.
#[derive(Debug, Default)]
pub struct ExactlyOnce {
    /// By client and sequence number.
    positions: BTreeMap<(u16, u64), u64>,
    pub(crate) precedents: Precedents,
}

impl ExactlyOnce {
    /// Its name and meaning, for [`crate::node::SystemInfo::invariants`].
    pub const ENTRY: (&'static str, &'static str) =
        ("exactly-once", "no request of a client is performed at two places of the log");

    /// Checks requests that a server has performed.
    ///
    /// # Errors
    /// A request was performed before at another position.
    pub fn check(&mut self, executed: &[Executed]) -> std::result::Result<(), Broken> {
        for (at, client, sequence) in executed {
            let first = *self.positions.entry((*client, *sequence)).or_insert(*at);
            self.precedents.first((client, sequence), format_args!("performed request {sequence} at position {at}"));
            if first != *at {
                let detail = format!("request {sequence} of a client was performed at {first} and at {at}");
                self.precedents.cite((client, sequence));
                return broken(Self::ENTRY.0, detail);
            }
        }
        Ok(())
    }
}

/// A random change for the administrator to request: a new set of voters, or a new leader.
pub fn reconfigure(cluster: Cluster, _: u64, random: &mut Random) -> Option<ClientOperation> {
    let mut servers: Vec<NodeId> = cluster.servers().collect();
    random.shuffle(&mut servers);
    let number = |node: &NodeId| Value::Int(node.0.into());
    if random.chance(0.4) {
        return Some(ClientOperation::new("transfer", None, number(&servers[0])));
    }
    let size = random.between(3.min(servers.len() as u64), servers.len() as u64);
    servers.truncate(size as usize);
    servers.sort();
    Some(ClientOperation::new("members", None, Value::list(servers.iter().map(number))))
}
