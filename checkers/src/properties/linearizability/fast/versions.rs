//! The operations of a register or of a key, with numbers for its values.
//!
//! If each text that is put or appended is distinct, a text that was read names all operations that built it. An `append`
//! that some read saw is then a swap from the text before it. One that no read saw leaves a text that no read will see, like
//! a write of a new value.

use crate::history::{History, Numbers, Status, Value};
use crate::models::{Access, CasRegister, Kv, KvOp, Model, Register, RegisterOp, WarmKv};
use std::any::Any;

/// The number of the initial value.
pub(super) const INITIAL: u32 = 0;

/// With at most so many values, each written several times, the general engine has few states and is fast, unless a
/// long history has timeouts: it then uses up the crashed writes long before it needs them.
pub(super) const FEW_VALUES: usize = 12;
/// So many writes show that the values are few.
const ENOUGH_WRITES: usize = 256;

/// What an operation does, if it takes effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Use {
    /// A read whose output is unknown.
    Idle,
    Read(u32),
    /// A `cas` that found another value than this one.
    Refused(u32),
    Write(u32),
    Swap {
        old: u32,
        new: u32,
    },
}

impl Use {
    /// The value that it needs.
    pub(super) fn reads(self) -> Option<u32> {
        if let Self::Read(value) | Self::Swap { old: value, .. } = self { Some(value) } else { None }
    }

    pub(super) fn writes(self) -> Option<u32> {
        if let Self::Write(value) | Self::Swap { new: value, .. } = self { Some(value) } else { None }
    }
}

pub(super) struct Versions {
    /// By operation.
    pub(super) uses: Vec<Use>,
    pub(super) values: usize,
    /// Whether the swaps are appends, whose old values only the reads show.
    pub(super) has_appends: bool,
}

impl Versions {
    /// `None` if the object is no register, or if its appends are ambiguous.
    pub(super) fn of(model: &dyn Any, history: &History, indices: &[u32]) -> Option<Self> {
        Self::parse(model, history, indices, true)
    }

    /// The same, but also `None` if it has few values and is short or without timeouts.
    pub(super) fn unless_few(model: &dyn Any, history: &History, indices: &[u32]) -> Option<Self> {
        Self::parse(model, history, indices, false)
    }

    fn parse(model: &dyn Any, history: &History, indices: &[u32], allows_few: bool) -> Option<Self> {
        if let Some(model) = model.downcast_ref::<Register>() {
            return Self::plain(&model.initial, history, indices, allows_few, &|index| {
                model.parse_recorded(history, index).ok()
            });
        }
        if let Some(model) = model.downcast_ref::<CasRegister>() {
            return Self::plain(&model.initial, history, indices, allows_few, &|index| {
                model.parse_recorded(history, index).ok()
            });
        }
        if let Some(model) = model.downcast_ref::<WarmKv>() {
            return Self::plain(&model.initial, history, indices, allows_few, &|index| {
                if let KvOp::Plain(op) = model.parse_recorded(history, index).ok()? { Some(op) } else { None }
            });
        }
        let kv = model.downcast_ref::<Kv>()?;
        let parse = |index: u32| kv.parse_recorded(history, index).ok();
        let append = history.functions().find("append");
        if indices.iter().any(|&index| Some(history.operation(index).function) == append) {
            return Self::appended(kv, &indices.iter().copied().map(parse).collect::<Option<Vec<KvOp>>>()?);
        }
        Self::plain(&kv.initial, history, indices, allows_few, &|index| {
            if let KvOp::Plain(op) = parse(index)? { Some(op) } else { None }
        })
    }

    fn plain(
        initial: &Value,
        history: &History,
        indices: &[u32],
        allows_few: bool,
        parse: &dyn Fn(u32) -> Option<RegisterOp>,
    ) -> Option<Self> {
        let mut numbers = Numbers::with_capacity(indices.len());
        numbers.of(initial.clone());
        let (mut uses, mut writes) = (Vec::new(), 0);
        let has_timeouts = || indices.iter().any(|&index| history.operation(index).status == Status::Info);
        for &index in indices {
            let used = match parse(index)? {
                RegisterOp::Read(None) => Use::Idle,
                RegisterOp::Read(Some(value)) => Use::Read(numbers.of(value)),
                RegisterOp::Write(value) => Use::Write(numbers.of(value)),
                RegisterOp::Cas(old, _, Some(false)) => Use::Refused(numbers.of(old)),
                RegisterOp::Cas(old, new, _) => Use::Swap { old: numbers.of(old), new: numbers.of(new) },
            };
            let is_write = used.writes().is_some();
            writes += usize::from(is_write);
            if !allows_few && is_write && writes == ENOUGH_WRITES && numbers.len() <= FEW_VALUES && !has_timeouts() {
                return None;
            }
            uses.push(used);
        }
        let values = numbers.len();
        let is_suited = allows_few || values > FEW_VALUES || writes < 2 * values || writes >= ENOUGH_WRITES;
        is_suited.then_some(Self { uses, values, has_appends: false })
    }

    fn appended(kv: &Kv, ops: &[KvOp]) -> Option<Self> {
        let mut numbers = Numbers::with_capacity(ops.len());
        numbers.of(kv.initial.clone());
        let mut number = |value: &Value| numbers.of(value.clone());
        let uses = kv.all_accesses(ops).into_iter().map(|accesses| match &accesses?[..] {
            [] => Some(Use::Idle),
            [Access::Read { value, .. }] => Some(Use::Read(number(value))),
            [Access::Write { value, .. }] => Some(Use::Write(number(value))),
            [Access::Read { value: old, .. }, Access::Write { value: new, .. }] => {
                Some(Use::Swap { old: number(old), new: number(new) })
            }
            _ => None,
        });
        Some(Self { uses: uses.collect::<Option<_>>()?, values: numbers.len(), has_appends: true })
    }
}
