//! Banks: transfers keep the total, so every consistent snapshot shows the same one.

use super::{Breach, Checked, Operations};
use crate::history::Value;
use crate::models::{Bank, account_balances};
use std::cmp::Reverse;
use std::collections::BTreeMap;

pub(super) fn constant_total(ops: Operations<'_>, bank: &Bank) -> Checked {
    let reads: Vec<_> =
        ops.returned(&["read"]).filter_map(|(index, read)| Some((index, account_balances(&read.output)?))).collect();
    let totals: Vec<(u32, i128)> = reads.iter().map(|(index, balances)| (*index, balances.values().sum())).collect();
    // By total: how many reads show it, and the first of them.
    let mut counts: BTreeMap<i128, (usize, Reverse<u32>)> = BTreeMap::new();
    totals.iter().for_each(|&(index, total)| counts.entry(total).or_insert((0, Reverse(index))).0 += 1);
    let (&usual, &(count, Reverse(witness))) =
        counts.iter().max_by_key(|(_, reads)| **reads).ok_or_else(|| Breach::missing("no read shows the balances"))?;
    let stated = (!bank.balances.is_empty()).then(|| bank.balances.values().sum::<i128>());
    let expected = stated.unwrap_or(usual);
    let mut wrong = totals.iter().filter(|(_, total)| *total != expected);
    if let Some(&(index, total)) = wrong.next() {
        let mut text = format!("the total is {total}, not {expected}, in {}", ops.name(index));
        if let others @ 1.. = wrong.count() {
            text += &format!(", and wrong in {others} more of {} reads", totals.len());
        }
        let breach = ops.blame("wrong-total", index, text);
        let usually = format!("{count} of {} reads total {usual}, such as {}", totals.len(), ops.name(witness));
        return Err(if stated.is_some() { breach } else { breach.and("usual-total", witness, usually) });
    }
    let mut balances = reads.iter().flat_map(|(index, balances)| balances.iter().map(move |account| (*index, account)));
    match balances.find(|(_, (_, balance))| **balance < 0 && !bank.negative) {
        Some((index, (account, balance))) => {
            let text = format!("account {account} is overdrawn, at {balance}, in {}", ops.name(index));
            Err(ops.blame("negative-balance", index, text))
        }
        None => Ok(()),
    }
}

/// Every read shows a balance for each account that it lists.
pub(super) fn complete(ops: Operations<'_>) -> Checked {
    let unreadable = || ops.returned(&["read"]).filter(|(_, read)| account_balances(&read.output).is_none());
    let has_null = |output: &Value| match output {
        Value::Map(accounts) => accounts.iter().any(|(_, balance)| balance.is_nil()),
        other => other.as_list().is_some_and(|balances| balances.contains(&Value::Nil)),
    };
    if let Some((index, _)) = unreadable().find(|(_, read)| has_null(&read.output)) {
        return Err(ops.blame("nil-balance", index, format!("an account has no balance in {}", ops.name(index))));
    }
    unreadable()
        .next()
        .map_or(Ok(()), |(index, _)| Err(Breach::unsupported(format!("{} shows no balances", ops.name(index)))))
}
