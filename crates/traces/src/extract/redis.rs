//! What a command of Redis, Valkey or Memcached does to string keys, as far as the text in a span shows it.

use crate::statements::redis::{CommandClass, CommandLine};
use causet_checkers::history::commands::{APPEND, INCREMENT, TAKE};
use std::collections::BTreeSet;

/// What a command does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Effect {
    /// `item`: if the response is a list, the index of this key's value and the length of the list.
    Get {
        key: String,
        item: Option<(usize, usize)>,
    },
    Put {
        key: String,
        value: String,
        options: SetOptions,
    },
    /// `count`: the response that shows that this key was present.
    Delete {
        key: String,
        count: Option<usize>,
    },
    /// `count`: the number of keys in the command.
    Exists {
        key: String,
        count: usize,
    },
    /// Another write that the model has, with its function.
    Update {
        key: String,
        function: &'static str,
        argument: Option<String>,
    },
    /// `replaces`: whether an earlier deadline certainly ends.
    Expire {
        key: String,
        deadline: Deadline,
        replaces: bool,
    },
    Flush {
        all_databases: bool,
    },
    /// A write whose effect is not known.
    Opaque {
        reach: Reach,
        why: &'static str,
    },
    /// A command that changes no string, but can't be judged.
    Unjudged {
        key: Option<String>,
        why: &'static str,
    },
    /// A write of a collection whose key is redacted. It changes no string, but may create or remove any other key.
    UnnamedCollection,
    /// An `EXISTS` whose response says nothing.
    Ignored,
    Select(String),
    Watch,
    Multi,
    /// `EXEC` or `DISCARD`.
    EndOfTransaction,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct SetOptions {
    /// `None` with `KEEPTTL`.
    pub deadline: Option<Deadline>,
    /// `XX` or `NX`.
    pub if_present: Option<bool>,
    pub returns_old: bool,
}

impl SetOptions {
    const NONE: Self = Self { deadline: Some(Deadline::Never), if_present: None, returns_old: false };

    pub(super) fn is_plain(self) -> bool {
        self.deadline.is_some() && self.if_present.is_none() && !self.returns_old
    }
}

/// When a key expires, in nanoseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Deadline {
    After(i64),
    At(i64),
    Never,
}

/// The keys that a write may have changed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Reach {
    pub keys: Vec<String>,
    /// Words that may or may not be keys.
    pub guesses: Vec<String>,
    pub any_key: bool,
    pub any_database: bool,
}

pub(super) const REDACTED: &str = "is redacted";
pub(super) const NOT_MODELED: &str = "is not understood";
const UNEXPECTED_ARGUMENTS: &str = "has arguments that are not understood";

const SECOND: i64 = 1_000_000_000;
const MILLISECOND: i64 = 1_000_000;

impl CommandLine {
    fn argument(&self, at: usize) -> Option<String> {
        self.arguments.get(at)?.clone()
    }

    fn is_redacted(&self) -> bool {
        self.arguments.contains(&None)
    }

    /// What the command does.
    pub(super) fn effects(&self, is_memcached: bool) -> Vec<Effect> {
        let count = self.arguments.len();
        match &*self.name {
            "GET" if count == 1 => vec![self.get(0, None)],
            "GET" => vec![self.unjudged(UNEXPECTED_ARGUMENTS)],
            "MGET" if count > 0 => (0..count).map(|at| self.get(at, Some((at, count)))).collect(),
            "MGET" => vec![self.unjudged(REDACTED)],
            "GETEX" => self.get_and_expire(),
            "SET" | "SETEX" | "PSETEX" | "SETNX" | "GETSET" => {
                vec![self.set().unwrap_or_else(|| self.opaque([0], UNEXPECTED_ARGUMENTS))]
            }
            // Memcached's commands of these names neither create a key nor go below zero.
            "INCR" | "DECR" | "INCRBY" | "DECRBY" | "APPEND" | "GETDEL" if !is_memcached => {
                vec![self.update().unwrap_or_else(|| self.opaque([0], UNEXPECTED_ARGUMENTS))]
            }
            "EXISTS" if !self.is_redacted() => {
                self.arguments.iter().flatten().map(|key| Effect::Exists { key: key.clone(), count }).collect()
            }
            "LMOVE" | "BLMOVE" | "RPOPLPUSH" | "BRPOPLPUSH" | "SMOVE" if !self.is_redacted() && count > 1 => {
                vec![self.opaque([0, 1], NOT_MODELED)]
            }
            "BLPOP" | "BRPOP" | "BZPOPMAX" | "BZPOPMIN" if !self.is_redacted() && count > 1 => {
                vec![self.opaque(0..count - 1, NOT_MODELED)]
            }
            "MSET" if count > 0 && count.is_multiple_of(2) => (0..count).step_by(2).map(|at| self.put(at)).collect(),
            "MSETNX" if count > 0 && count.is_multiple_of(2) => vec![self.opaque((0..count).step_by(2), NOT_MODELED)],
            "DEL" | "UNLINK" | "DELETE" if count > 0 => self.deletions(),
            "FLUSHDB" | "FLUSHALL" => vec![Effect::Flush { all_databases: self.name == "FLUSHALL" }],
            "FLUSH_ALL" if count == 0 => vec![Effect::Flush { all_databases: true }],
            "MSET" | "MSETNX" | "FLUSH_ALL" | "SWAPDB" => vec![Effect::anything(NOT_MODELED)],
            "RENAME" | "RENAMENX" => vec![self.opaque([0, 1], NOT_MODELED)],
            "BITOP" => vec![self.opaque([1], NOT_MODELED)],
            "MOVE" => vec![self.opaque([0], NOT_MODELED).in_any_database()],
            "COPY" => vec![self.opaque([1], NOT_MODELED).in_any_database()],
            "MIGRATE" => vec![self.unknown().in_any_database()],
            "SELECT" => vec![Effect::Select(self.argument(0).unwrap_or_else(|| "?".to_owned()))],
            "WATCH" => vec![Effect::Watch],
            "MULTI" => vec![Effect::Multi],
            "EXEC" | "DISCARD" => vec![Effect::EndOfTransaction],
            "TOUCH" if is_memcached => vec![self.opaque([0], NOT_MODELED)],
            _ => match self.class() {
                CommandClass::NoValue | CommandClass::Read => Vec::new(),
                CommandClass::Expiry => vec![self.expire()],
                CommandClass::Script => vec![self.script()],
                CommandClass::WriteCollection if self.argument(0).is_none() => vec![Effect::UnnamedCollection],
                CommandClass::WriteFirstKey | CommandClass::WriteCollection => vec![self.opaque([0], NOT_MODELED)],
                CommandClass::WriteOtherKeys | CommandClass::Unknown => vec![self.unknown()],
            },
        }
    }

    fn unjudged(&self, why: &'static str) -> Effect {
        Effect::Unjudged { key: self.argument(0), why: if self.is_redacted() { REDACTED } else { why } }
    }

    /// A write of the keys at these positions. One that is missing may be any key.
    fn opaque(&self, positions: impl IntoIterator<Item = usize>, why: &'static str) -> Effect {
        let keys: Vec<Option<String>> = positions.into_iter().map(|at| self.argument(at)).collect();
        let any_key = keys.contains(&None);
        let reach = Reach { any_key, keys: keys.into_iter().flatten().collect(), ..Reach::default() };
        Effect::Opaque { reach, why: if any_key || self.is_redacted() { REDACTED } else { why } }
    }

    fn unknown(&self) -> Effect {
        let guesses = self.arguments.iter().flatten().cloned().collect();
        let reach = Reach { guesses, any_key: self.is_redacted() || self.arguments.is_empty(), ..Reach::default() };
        Effect::Opaque { reach, why: if self.is_redacted() { REDACTED } else { NOT_MODELED } }
    }

    /// Redis requires that a script gets its keys as arguments. One that gets none may write any key.
    fn script(&self) -> Effect {
        let reach = match self.argument(1).and_then(|count| count.parse::<usize>().ok()) {
            Some(count) => {
                let keys: Vec<String> = self.arguments.iter().skip(2).take(count).flatten().cloned().collect();
                Reach { any_key: count == 0 || keys.len() < count, keys, ..Reach::default() }
            }
            // The source is not quoted, so it is unknown where the arguments begin.
            None => {
                let words = self.arguments.iter().flatten();
                let pieces = words.clone().flat_map(|word| word.split(['\'', '"']));
                let guesses = words.clone().cloned().chain(pieces.map(str::to_owned)).collect();
                let uses_keys = words.clone().any(|word| word.contains("KEYS"));
                Reach { any_key: self.is_redacted() || !uses_keys, guesses, ..Reach::default() }
            }
        };
        Effect::Opaque { reach, why: "runs a script" }
    }

    fn get(&self, at: usize, item: Option<(usize, usize)>) -> Effect {
        self.argument(at).map_or(Effect::Unjudged { key: None, why: REDACTED }, |key| Effect::Get { key, item })
    }

    fn put(&self, at: usize) -> Effect {
        let pair = self.argument(at).zip(self.argument(at + 1));
        pair.map_or_else(
            || self.opaque([at], REDACTED),
            |(key, value)| Effect::Put { key, value, options: SetOptions::NONE },
        )
    }

    /// A key that is named twice is removed and counted once.
    fn deletions(&self) -> Vec<Effect> {
        let mut seen = BTreeSet::new();
        let is_first = |at: &usize| self.arguments[*at].as_ref().is_none_or(|key| seen.insert(key));
        let positions: Vec<usize> = (0..self.arguments.len()).filter(is_first).collect();

        let count = (self.name != "DELETE").then_some(positions.len());
        let delete =
            |at| self.argument(at).map_or_else(|| self.opaque([at], REDACTED), |key| Effect::Delete { key, count });
        positions.into_iter().map(delete).collect()
    }

    /// `SET` or one of its older forms.
    fn set(&self) -> Option<Effect> {
        let (value, options) = match (&*self.name, self.arguments.len()) {
            ("SET", _) => (1, self.set_options()?),
            ("SETEX", 3) => (2, SetOptions { deadline: Some(self.deadline("EX", 1)?), ..SetOptions::NONE }),
            ("PSETEX", 3) => (2, SetOptions { deadline: Some(self.deadline("PX", 1)?), ..SetOptions::NONE }),
            ("SETNX", 2) => (1, SetOptions { if_present: Some(false), ..SetOptions::NONE }),
            ("GETSET", 2) => (1, SetOptions { returns_old: true, ..SetOptions::NONE }),
            _ => return None,
        };
        Some(Effect::Put { key: self.argument(0)?, value: self.argument(value)?, options })
    }

    fn set_options(&self) -> Option<SetOptions> {
        let mut options = SetOptions::NONE;
        let mut positions = 2..self.arguments.len();
        while let Some(at) = positions.next() {
            match &*self.argument(at)?.to_ascii_uppercase() {
                "NX" => options.if_present = Some(false),
                "XX" => options.if_present = Some(true),
                "GET" => options.returns_old = true,
                "KEEPTTL" => options.deadline = None,
                unit => options.deadline = Some(self.deadline(unit, positions.next()?)?),
            }
        }
        Some(options)
    }

    fn update(&self) -> Option<Effect> {
        let amount = || self.argument(1)?.parse::<i64>().ok();
        let (function, argument) = match (&*self.name, self.arguments.len()) {
            ("INCR", 1) => (INCREMENT, Some("1".to_owned())),
            ("DECR", 1) => (INCREMENT, Some("-1".to_owned())),
            ("INCRBY", 2) => (INCREMENT, Some(amount()?.to_string())),
            ("DECRBY", 2) => (INCREMENT, Some(amount()?.checked_neg()?.to_string())),
            ("APPEND", 2) => (APPEND, Some(self.argument(1)?)),
            ("GETDEL", 1) => (TAKE, None),
            _ => return None,
        };
        Some(Effect::Update { key: self.argument(0)?, function, argument })
    }

    /// The deadline in an argument, with a unit as in the options of `SET`.
    fn deadline(&self, unit: &str, at: usize) -> Option<Deadline> {
        let number: i64 = self.argument(at)?.parse().ok()?;
        match &*unit.to_ascii_uppercase() {
            "EX" => Some(Deadline::After(number.saturating_mul(SECOND))),
            "PX" => Some(Deadline::After(number.saturating_mul(MILLISECOND))),
            "EXAT" => Some(Deadline::At(number.saturating_mul(SECOND))),
            "PXAT" => Some(Deadline::At(number.saturating_mul(MILLISECOND))),
            _ => None,
        }
    }

    fn expire(&self) -> Effect {
        let Some(key) = self.argument(0) else { return self.opaque([0], REDACTED) };
        let deadline = match &*self.name {
            "EXPIRE" => self.deadline("EX", 1),
            "PEXPIRE" => self.deadline("PX", 1),
            "EXPIREAT" => self.deadline("EXAT", 1),
            "PEXPIREAT" => self.deadline("PXAT", 1),
            _ => Some(Deadline::Never),
        };
        // Further arguments are conditions.
        let replaces = self.arguments.len() <= 2;
        match deadline {
            Some(Deadline::After(..=0)) if replaces => Effect::Delete { key, count: None },
            Some(deadline) => Effect::Expire { key, deadline, replaces },
            None => self.opaque([0], UNEXPECTED_ARGUMENTS),
        }
    }

    fn get_and_expire(&self) -> Vec<Effect> {
        let option = self.argument(1).unwrap_or_default();
        let deadline = match self.arguments.len() {
            1 => return vec![self.get(0, None)],
            2 if option.eq_ignore_ascii_case("PERSIST") => Some(Deadline::Never),
            3 => self.deadline(&option, 2),
            _ => None,
        };
        match self.argument(0).zip(deadline) {
            Some((key, deadline)) => vec![self.get(0, None), Effect::Expire { key, deadline, replaces: true }],
            None => vec![self.opaque([0], UNEXPECTED_ARGUMENTS)],
        }
    }
}

impl Effect {
    /// A write that may have changed every key.
    pub(super) fn anything(why: &'static str) -> Self {
        Self::Opaque { reach: Reach { any_key: true, any_database: true, ..Reach::default() }, why }
    }

    fn in_any_database(mut self) -> Self {
        if let Self::Opaque { reach, .. } = &mut self {
            reach.any_database = true;
        }
        self
    }

    /// The key whose value it determines.
    pub(super) fn written_key(&self) -> Option<&str> {
        match self {
            Self::Put { key, .. } | Self::Delete { key, .. } | Self::Update { key, .. } => Some(key),
            _ => None,
        }
    }

    /// The key of its operation.
    pub(super) fn operation_key(&self) -> Option<&str> {
        if let Self::Get { key, .. } = self { Some(key) } else { self.written_key() }
    }

    /// The words that certainly are keys.
    pub(super) fn named_keys(&self) -> impl Iterator<Item = &str> {
        let others = match self {
            Self::Expire { key, .. } | Self::Exists { key, .. } => std::slice::from_ref(key),
            Self::Opaque { reach, .. } => &reach.keys[..],
            _ => &[],
        };
        self.operation_key().into_iter().chain(others.iter().map(String::as_str))
    }

    /// Whether what it writes or returns depends on the value before it.
    pub(super) fn reads_and_writes(&self) -> bool {
        matches!(self, Self::Update { .. }) || matches!(self, Self::Put { options, .. } if !options.is_plain())
    }

    /// The same if it is unknown whether or when the command ran.
    pub(super) fn doubted(self, why: &'static str) -> Self {
        match self {
            Self::Exists { .. } => Self::Ignored,
            Self::Get { key, .. } => Self::Unjudged { key: Some(key), why },
            Self::Put { key, .. } | Self::Delete { key, .. } | Self::Update { key, .. } | Self::Expire { key, .. } => {
                Self::Opaque { reach: Reach { keys: vec![key], ..Reach::default() }, why }
            }
            Self::Flush { .. } => Self::anything(why),
            other => other,
        }
    }
}
