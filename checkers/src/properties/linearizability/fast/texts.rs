//! Refutes a key with appends by two operations, even if its texts repeat.
//!
//! Appends only extend a text. So a `get` returns a text that begins with what an earlier `get` or `put` saw or wrote, or with
//! the text of a `put` that may have come between them. Each `get` is compared with the last few that returned before its call.

use super::super::because::refused;
use super::{Found, Watch};
use crate::explain::{shorten, words};
use crate::history::{History, Value};
use crate::intern::HASHER;
use crate::models::{Kv, KvOp, Model, RegisterOp};
use crate::search::problem::Problem;
use crate::verdict::Because;
use hashbrown::HashMap;
use std::collections::BTreeSet;

/// The number of earlier operations that a `get` is compared with.
const COMPARED: usize = 8;

/// A violation, if two operations show one.
pub(super) fn refute(kv: &Kv, history: &History, indices: &[u32], watch: &Watch<'_>) -> Option<Found> {
    history.functions().find("append")?;
    let ops: Vec<KvOp> = indices.iter().map(|&at| kv.parse_recorded(history, at).ok()).collect::<Option<_>>()?;
    // By operation: the text that it leaves, if it shows that.
    let mut texts = Vec::with_capacity(ops.len());
    for op in &ops {
        texts.push(match op {
            KvOp::Append(_) | KvOp::Plain(RegisterOp::Read(None)) => None,
            KvOp::Plain(RegisterOp::Read(Some(Value::Nil)) | RegisterOp::Write(Value::Nil)) => Some(""),
            KvOp::Plain(RegisterOp::Read(Some(value)) | RegisterOp::Write(value)) => Some(value.as_str()?),
            KvOp::Plain(RegisterOp::Cas(..)) => return None,
        });
    }
    let positions: Vec<u32> = (0..ops.len() as u32).collect();
    let is_get = |position: u32| kv.is_pure(&ops[position as usize]);
    let problem = Problem::order(history, indices, &positions, is_get, watch.ties);
    let returns = problem.returns.iter().map(|&item| &problem.items[item as usize]);
    let shown: Vec<_> = returns.filter_map(|item| Some((item, texts[item.class as usize]?))).collect();
    let mut puts = problem.items.iter().filter(|item| !is_get(item.class)).peekable();
    // By text: the last return of a `put` that was called so far.
    let (mut written, mut lengths) = (HashMap::<&str, u32, _>::with_hasher(HASHER), BTreeSet::new());
    for (at, &(get, text)) in shown.iter().enumerate().filter(|(_, (item, _))| is_get(item.class)) {
        watch.go_on(at)?;
        while let Some(put) = puts.next_if(|put| put.call < get.ret) {
            let Some(text) = texts[put.class as usize] else { continue };
            written.entry(text).and_modify(|ret| *ret = put.ret.max(*ret)).or_insert(put.ret);
            lengths.insert(text.len());
        }
        let begun = lengths.range(..=text.len()).filter_map(|&length| written.get(text.get(..length)?)).max();
        let earlier = shown[..shown.partition_point(|(item, _)| item.ret < get.call)].iter().rev().take(COMPARED);
        let mut since = earlier.filter(|(item, _)| begun.is_none_or(|&ret| ret < item.call));
        if let Some(&(first, old)) = since.find(|(_, old)| !text.starts_with(old)) {
            return Some(argument(history, first.index, get.index, old));
        }
    }
    None
}

fn argument(history: &History, first: u32, get: u32, old: &str) -> Found {
    let order = format!("`{}` returned before `{}` was called", words(history, first), words(history, get));
    let old = shorten(Value::str(old).to_string());
    let was = format!("the value had been {old}, and neither appends nor a `put` since then lead to that");
    let order = Because { kind: "returned-before", from: first, to: Some(get), text: order };
    Found::Violated {
        core: vec![first.min(get), first.max(get)],
        because: vec![refused(history, get, true, &was), order],
    }
}
