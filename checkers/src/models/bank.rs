//! Bank accounts with transfers between them.
//!
//! Rule: `transfer` moves an amount from one account to another; `read` returns the balances of all accounts. Unknown
//! outcome: a transfer happened or not. Pure: `read`. All accounts belong to one object, so a history is not split by
//! key.

use super::start::{MAX_CONCURRENT, answered};
use super::values::{bad_input, bad_output, field, unknown_function};
use super::{
    AnyModel, BadOption, Call, Example, FunctionDoc, Model, ModelEntry, OptionDoc, Options, Unsupported, erase,
};
use crate::history::{History, Value};
use std::collections::BTreeMap;

/// Accounts.
#[derive(Clone, Debug)]
pub struct Bank {
    /// The initial balances; accounts that are not listed start at 0.
    pub balances: Balances,
    /// Whether a balance may be below 0.
    pub negative: bool,
}

/// The balance of each account by name; accounts with a balance of 0 are omitted.
pub type Balances = BTreeMap<String, i128>;

impl Default for Bank {
    fn default() -> Self {
        Self { balances: BTreeMap::new(), negative: true }
    }
}

/// An operation of a [`Bank`]; balances are `None` when unknown.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Transfer { from: String, to: String, amount: i64 },
    Read(Option<Balances>),
}

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "bank",
    summary: "bank accounts: transfer, read",
    documentation: "`transfer {from, to, amount}` moves money; `read` returns {account: balance} for all accounts, or \
        a list of balances by account number (an omitted account has a balance of 0). The option `balances` sets the initial balances; `negative=false` \
        forbids balances below 0. A transfer with an unknown outcome may have happened or not. Reads are pure. All \
        keys belong to one bank.",
    example: Example {
        history: r#"{"process":"a","f":"transfer","input":{"from":"x","to":"y","amount":5},"call":0,"return":1,"status":"ok"}
{"process":"b","f":"read","output":{"x":-5,"y":5},"call":2,"return":3,"status":"ok"}
{"process":"b","f":"read","output":{"x":0,"y":5},"call":4,"return":5,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[
        FunctionDoc { name: "transfer", shape: "{from, to, amount}" },
        FunctionDoc { name: "read", shape: "→ {account: balance}" },
    ],
    options: &[
        OptionDoc { name: "balances", summary: "the initial balances", default: "{}", guess: Some(guess) },
        OptionDoc { name: "negative", summary: "whether a balance may be below 0", default: "true", guess: None },
    ],
    per_key: false,
    family: "bank",
    build: |options| build(options),
};

fn build(options: &Options<'_>) -> Result<Box<dyn AnyModel>, BadOption> {
    let balances = match options.get("balances") {
        None => Balances::new(),
        Some(value) => balances(value).ok_or(("balances", "a map of integers, {account: balance}"))?,
    };
    let negative = match options.get("negative") {
        None => true,
        Some(value) => value.as_bool().ok_or(("negative", "true or false"))?,
    };
    Ok(erase(Bank { balances, negative }))
}

/// The usual setups, the same balance for every account or all money in the first one; or the balances of the first read,
/// minus earlier transfers and any concurrent ones.
fn guess(model: &dyn AnyModel, history: &History, indices: &[u32]) -> Vec<Value> {
    let reads = answered(history, indices, "read");
    let Some((read, listed)) = reads.first().and_then(|read| Some((read, accounts(&read.output)?))) else {
        return Vec::new();
    };
    let (total, count) = (listed.iter().map(|(_, balance)| balance).sum::<i128>(), listed.len().max(1) as i128);
    let equal =
        (total % count == 0).then(|| listed.iter().map(|(account, _)| (account.clone(), total / count)).collect());
    let first = listed.first().map(|(account, _)| Balances::from([(account.clone(), total)]));
    let mut undone = vec![balances(&read.output).unwrap_or_default()];
    let transfers = indices.iter().map(|&index| history.operation(index)).filter(|op| op.call <= read.ret);
    for (op, (from, to, amount)) in transfers.filter_map(|op| Some((op, transfer(&op.input)?))) {
        let undo = |mut balances: Balances| {
            add(&mut balances, &from, amount.into());
            add(&mut balances, &to, -i128::from(amount));
            balances
        };
        if op.ret < read.call {
            undone = undone.into_iter().map(undo).collect();
        } else if undone.len() < 1 << MAX_CONCURRENT {
            undone.extend(undone.clone().into_iter().map(undo));
        }
    }
    let balance =
        |(account, balance): (String, i128)| Some((Value::str(&account), Value::Int(i64::try_from(balance).ok()?)));
    let as_value = |balances: Balances| balances.into_iter().map(balance).collect::<Option<Vec<_>>>().map(Value::map);
    let may_overdraw = model.as_any().downcast_ref::<Bank>().is_none_or(|bank| bank.negative);
    let is_legal = |balances: &Balances| may_overdraw || balances.values().all(|balance| *balance >= 0);
    equal.into_iter().chain(first).chain(undone).filter(is_legal).filter_map(as_value).collect()
}

/// The accounts and the amount of a transfer.
fn transfer(input: &Value) -> Option<(String, String, i64)> {
    Some((name(field(input, "from")?), name(field(input, "to")?), field(input, "amount")?.as_int()?))
}

/// An account's name. Some histories write the same account as a number in one place and as text in another.
fn name(account: &Value) -> String {
    account.as_str().map_or_else(|| account.to_string(), String::from)
}

/// The accounts of a read in its order, with their balances: a map, or a list by account number.
fn accounts(value: &Value) -> Option<Vec<(String, i128)>> {
    match value {
        Value::Map(pairs) => {
            pairs.iter().map(|(account, balance)| Some((name(account), balance.as_int()?.into()))).collect()
        }
        Value::List(all) => {
            (0..).zip(all.iter()).map(|(at, one): (u32, _)| Some((at.to_string(), one.as_int()?.into()))).collect()
        }
        _ => None,
    }
}

/// The balances that a read returned.
pub(crate) fn balances(value: &Value) -> Option<Balances> {
    Some(accounts(value)?.into_iter().filter(|(_, balance)| *balance != 0).collect())
}

fn add(balances: &mut Balances, account: &str, amount: i128) {
    let balance = balances.get(account).copied().unwrap_or(0) + amount;
    if balance == 0 {
        balances.remove(account);
    } else {
        balances.insert(account.into(), balance);
    }
}

impl Model for Bank {
    type State = Balances;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        match call.function {
            "transfer" if call.output == Some(&Value::Bool(false)) => {
                Err(bad_output(call, "nothing, or true (one that did not happen is a failed operation)"))
            }
            "transfer" => match transfer(call.input) {
                Some((from, to, amount)) => Ok(Op::Transfer { from, to, amount }),
                None => Err(bad_input(call, "{from, to, amount}")),
            },
            "read" => {
                let map = || bad_output(call, "a map of integers, {account: balance}");
                Ok(Op::Read(call.output.map(|output| balances(output).ok_or_else(map)).transpose()?))
            }
            _ => Err(unknown_function(call, "transfer, read")),
        }
    }

    fn initial(&self) -> Balances {
        self.balances.clone()
    }

    fn step(&self, state: &Balances, op: &Op, next: &mut Vec<Balances>) {
        match op {
            Op::Transfer { from, to, amount } => {
                let mut after = state.clone();
                add(&mut after, from, -i128::from(*amount));
                add(&mut after, to, (*amount).into());
                let below = |account: &String| after.get(account).is_some_and(|balance| *balance < 0);
                if self.negative || !(below(from) || below(to)) {
                    next.push(after);
                }
            }
            Op::Read(seen) if seen.as_ref().is_none_or(|seen| seen == state) => next.push(state.clone()),
            Op::Read(_) => {}
        }
    }

    fn after(&self, op: &Op) -> Option<Vec<Balances>> {
        match op {
            Op::Read(balances) => balances.clone().map(|balances| vec![balances]),
            Op::Transfer { .. } => None,
        }
    }

    fn is_pure(&self, op: &Op) -> bool {
        matches!(op, Op::Read(_))
    }

    fn describe(&self, state: &Balances) -> String {
        let parts: Vec<String> = state.iter().map(|(account, balance)| format!("{account}: {balance}")).collect();
        format!("{{{}}}", parts.join(", "))
    }
}
