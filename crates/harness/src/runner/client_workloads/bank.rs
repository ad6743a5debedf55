//! Transfers between accounts, and reads of all balances. Accounts begin at 0 and may be overdrawn, so they need no setup.

use crate::runner::CallError;
use crate::runner::workloads::{Contention, OperationSource};
use causet_checkers::history::Value;
use causet_systems::node::{ClientOperation, Random};
use std::collections::BTreeMap;

/// Large enough that two lost updates seldom cancel out.
const MAX_AMOUNT: u64 = 1000;

pub(super) struct Transfers {
    accounts: u64,
    contention: Contention,
    /// The check compares the totals of the reads with each other, so one must precede all transfers.
    has_opening_total: bool,
    /// By account.
    expected: BTreeMap<i64, Bounds>,
}

/// The balance that the acknowledged transfers give, with any of those that timed out.
#[derive(Default)]
struct Bounds {
    least: i64,
    most: i64,
}

impl Transfers {
    pub(super) fn new(accounts: u64) -> Self {
        Self {
            accounts: accounts.max(2),
            contention: Contention::Usual,
            has_opening_total: false,
            expected: BTreeMap::new(),
        }
    }

    fn book(&mut self, transfer: &Value, is_certain: bool) {
        let [Some(from), Some(to), Some(amount)] = ["from", "to", "amount"].map(|name| field(transfer, name)) else {
            return;
        };

        for (account, change) in [(from, amount.saturating_neg()), (to, amount)] {
            let bounds = self.expected.entry(account).or_default();
            bounds.least = bounds.least.saturating_add(if is_certain { change } else { change.min(0) });
            bounds.most = bounds.most.saturating_add(if is_certain { change } else { change.max(0) });
        }
    }
}

fn field(map: &Value, name: &str) -> Option<i64> {
    let Value::Map(fields) = map else { return None };
    fields.iter().find(|(key, _)| key.as_str() == Some(name))?.1.as_int()
}

fn balance(balances: &Value, account: i64) -> i64 {
    let listed = balances.as_list().and_then(|list| list.get(usize::try_from(account).ok()?)?.as_int());
    listed.or_else(|| field(balances, &account.to_string())).unwrap_or(0)
}

fn read() -> ClientOperation {
    ClientOperation::new("read", None, Value::Nil)
}

impl OperationSource for Transfers {
    fn next(&mut self, _client: usize, random: &mut Random) -> ClientOperation {
        if !self.has_opening_total || random.chance(0.5) {
            return read();
        }

        let accounts = if self.contention == Contention::HotKey { 2 } else { self.accounts };
        let from = random.below(accounts);
        let to = (from + random.between(1, accounts - 1)) % accounts;
        let fields = [("amount", random.between(1, MAX_AMOUNT)), ("from", from), ("to", to)];
        let input = Value::map(fields.map(|(name, number)| (Value::str(name), Value::Int(number as i64))));
        ClientOperation::new("transfer", None, input)
    }

    fn read_after(&self, _write: &ClientOperation) -> Option<ClientOperation> {
        Some(read())
    }

    fn final_reads(&self) -> Vec<ClientOperation> {
        vec![read()]
    }

    fn note_read(&mut self, _read: &ClientOperation, _output: &Value) {
        self.has_opening_total = true;
    }

    fn response(
        &mut self,
        _client: usize,
        operation: &ClientOperation,
        result: Result<Value, CallError>,
    ) -> Result<Value, CallError> {
        if matches!(result, Ok(_) | Err(CallError::Unknown(_))) {
            self.book(&operation.input, result.is_ok());
        }
        result
    }

    /// A bank that loses whole transfers keeps its total, but must not pass.
    fn has_more_to_read(&self, _client: usize, output: &Value) -> bool {
        self.expected.iter().any(|(account, bounds)| !(bounds.least..=bounds.most).contains(&balance(output, *account)))
    }

    fn bears_surges(&self) -> bool {
        true
    }

    fn contend(&mut self, contention: Contention) {
        self.contention = contention;
    }
}
