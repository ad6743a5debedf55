//! The client of a bank: it sends a transaction to a coordinator, and again if it was aborted or there is no response.

use super::{Balances, BankOrder};
use crate::node::{
    Allowed, ClientOperation, Draw, Effects, MILLISECOND, NodeId, NodeInput, Process, Response, Setup, SystemOption,
    Timer, Workload,
};
use causet_checkers::history::Value;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::fmt::{self, Debug, Write};
use std::marker::PhantomData;

/// The option that says when a client sends its request again.
pub(crate) const ATTEMPT_TIMEOUT: SystemOption = SystemOption {
    name: "attempt-timeout",
    summary: "how long a client waits for a response before it sends its request again",
    default: "200ms",
    allowed: Allowed::Time(1, 100_000),
    tries: &["500ms"],
};

/// The longest pause after a transaction was aborted for the first time. It is random, so that two clients don't collide again.
const PAUSE: u64 = 40 * MILLISECOND;
/// After this time, the client gives up the operation.
const PATIENCE: u64 = 8000 * MILLISECOND;
/// A colocated client begins no attempt after an abort later than this, so it can say that a transaction has failed before its
/// caller gives up.
const LAST_ATTEMPT: u64 = 500 * MILLISECOND;
const TIMER: Timer = Timer::new("attempt");

/// A request. Retries have the same number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankRequest {
    /// Numbers the operations of the client.
    pub number: u64,
    /// The transaction.
    pub order: BankOrder,
}

/// The reply to the request with the same number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankReply {
    /// The number of the request.
    pub number: u64,
    /// The balances, if the transaction read them; `None` if it was aborted and may be tried again.
    pub done: Option<Balances>,
}

/// The messages of a system with this client.
pub trait BankMessage: Serialize + DeserializeOwned + Clone + Debug + Send + 'static {
    /// Wraps a request.
    fn request(request: BankRequest) -> Self;
    /// The reply in this message.
    fn into_reply(self) -> Option<BankReply>;
    /// The name of the message in spans and reports.
    fn name(&self) -> &'static str;
}

/// The client. All attempts of a transfer go to the same coordinator, which remembers the requests that it has committed.
/// A read may go to another one.
pub struct BankClient<M, R> {
    setup: Setup,
    number: u64,
    order: Option<BankOrder>,
    coordinator: NodeId,
    since: u64,
    /// How many attempts of the operation are not known to be aborted.
    open: u64,
    of: PhantomData<fn() -> (M, R)>,
}

impl<M: BankMessage, R: Serialize + DeserializeOwned + Clone + Debug + Send + 'static> BankClient<M, R> {
    /// Creates a client.
    pub fn new(setup: &Setup) -> Self {
        let number = setup.last_number();
        Self { setup: setup.clone(), number, order: None, coordinator: NodeId(0), since: 0, open: 0, of: PhantomData }
    }

    fn choose(&mut self, out: &mut Effects<'_, M, R>) {
        let random = NodeId(out.random().below(self.setup.cluster.members.into()) as u16);
        // No fault keeps the server in the client's own process from saying how a transaction has ended.
        self.coordinator = self.setup.home().unwrap_or(random);
    }

    fn attempt(&mut self, out: &mut Effects<'_, M, R>) {
        let Some(order) = self.order.clone() else { return };
        out.attempt(self.coordinator);
        out.send(self.coordinator, M::request(BankRequest { number: self.number, order }));
        self.open += 1;
        out.set_timer(TIMER, self.setup.time_of(&ATTEMPT_TIMEOUT));
    }

    fn aborted(&mut self, out: &mut Effects<'_, M, R>) {
        self.open = self.open.saturating_sub(1);
        // Attempts hold locks while they wait for a disk, so the pauses must grow, or no attempt may get through.
        let spent = out.elapsed() - self.since;
        let pause = out.random().between(PAUSE / 10, spent.clamp(PAUSE, LAST_ATTEMPT));

        // A network may still deliver a copy of a request, which could commit. Within one process, there are no copies.
        let is_local = self.setup.home() == Some(self.coordinator);
        if is_local && self.open == 0 && spent + pause > LAST_ATTEMPT {
            self.order = None;
            out.cancel_timer(TIMER);
            return out.complete(Response::Fail);
        }
        out.set_timer(TIMER, pause);
    }

    fn reply(&mut self, done: Option<Balances>, out: &mut Effects<'_, M, R>) {
        let Some(balances) = done else { return self.aborted(out) };
        let output = match self.order.take() {
            Some(BankOrder::Read) => {
                let pair = |(account, balance): (String, i64)| (Value::str(&account), Value::Int(balance));
                Value::map(balances.into_iter().map(pair))
            }
            _ => Value::Nil,
        };
        out.cancel_timer(TIMER);
        out.complete(Response::Ok(output));
    }

    fn timer(&mut self, out: &mut Effects<'_, M, R>) {
        let reads = matches!(self.order, Some(BankOrder::Read));
        if out.elapsed() < self.since + PATIENCE {
            if reads {
                self.choose(out);
            }
            return self.attempt(out);
        }
        // A read has no effect, but a transfer may still be committed.
        self.order = None;
        out.complete(if reads { Response::Fail } else { Response::Unknown });
    }
}

impl<M: BankMessage, R: Serialize + DeserializeOwned + Clone + Debug + Send + 'static> Process for BankClient<M, R> {
    type Message = M;
    type Record = R;

    fn step(&mut self, input: NodeInput<M, R>, out: &mut Effects<'_, M, R>) {
        match input {
            NodeInput::Invoke(operation) => match order(&operation) {
                Some(order) => {
                    self.number += 1;
                    self.order = Some(order);
                    (self.since, self.open) = (out.elapsed(), 0);
                    self.choose(out);
                    self.attempt(out);
                }
                None => out.complete(Response::Fail),
            },
            NodeInput::Message { message, .. } => {
                let reply = message.into_reply().filter(|reply| reply.number == self.number && self.order.is_some());
                if let Some(reply) = reply {
                    self.reply(reply.done, out);
                }
            }
            NodeInput::Timer(_) => self.timer(out),
            _ => {}
        }
    }

    fn write_state(&self, to: &mut dyn Write) -> Option<fmt::Result> {
        Some(write!(to, "{:?}", (self.number, &self.order, self.coordinator, self.since)))
    }

    fn message_name(message: &M) -> &'static str {
        message.name()
    }
}

/// The transaction for an operation; `None` if the bank does not support it.
fn order(operation: &ClientOperation) -> Option<BankOrder> {
    if operation.function == "read" {
        return Some(BankOrder::Read);
    }
    let Value::Map(pairs) = (operation.function == "transfer").then_some(&operation.input)? else { return None };
    let field = |name: &str| pairs.iter().find(|(key, _)| key.as_str() == Some(name)).map(|(_, value)| value);
    let account = |name: &str| field(name)?.as_str().map(str::to_owned);
    // Balances have 64 bits, and must not overflow.
    let amount = i32::try_from(field("amount")?.as_int()?).ok()?.into();
    Some(BankOrder::Transfer { from: account("from")?, to: account("to")?, amount })
}

/// Mostly transfers.
pub const TRANSFERS: Workload = Workload {
    id: "transfers",
    summary: "transfers of distinct amounts between accounts; some clients read all balances",
    next: |draw| next(draw, 0.3),
};

/// Mostly reads.
pub const AUDITS: Workload = Workload {
    id: "audits",
    summary: "most clients read all balances; now and then one transfers an amount",
    next: |draw| next(draw, 0.8),
};

fn next(draw: &mut Draw<'_>, reads: f64) -> ClientOperation {
    if draw.random.chance(reads) {
        return ClientOperation::new("read", None, Value::Nil);
    }
    let accounts = draw.keys + 1;
    let from = draw.random.below(accounts);
    let to = (from + 1 + draw.random.below(accounts - 1)) % accounts;
    let account = |number: u64| Value::str(&format!("a{}", number + 1));
    let amount = Value::Int(draw.unique as i64);
    let fields = [("from", account(from)), ("to", account(to)), ("amount", amount)];
    ClientOperation::new("transfer", None, Value::map(fields.map(|(name, value)| (Value::str(name), value))))
}
