//! Parses the words of a Redis command into a step of a transaction.

use super::transaction::{ExpireIf, Expiry, Returns, Set, SetIf, Step, StepError, parse_integer};
use std::fmt;

const SECOND_MS: u16 = 1000;
/// Leaves room for the present time, so that a deadline fits the integers of Redis.
const MAX_TIME_MS: i64 = i64::MAX - (1 << 42);

/// Why words are no step.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum SyntaxError {
    /// No command has this name and this number of arguments. In Redis, only this error aborts a transaction.
    Usage,
    KeyWithoutValue,
    Options,
    NotAnInteger,
    DecrementOverflow,
    ExpireTime {
        command: String,
    },
    UnknownOption(String),
    NxWithOthers,
    GtWithLt,
}

/// These are the texts of Redis, which its clients match.
impl fmt::Display for SyntaxError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Usage => f.write_str("ERR wrong number of arguments"),
            Self::KeyWithoutValue => f.write_str("ERR wrong arguments: expected MSET key value [key value]…"),
            Self::Options => f.write_str("ERR syntax error"),
            Self::NotAnInteger => StepError::NotAnInteger.fmt(f),
            Self::DecrementOverflow => f.write_str("ERR decrement would overflow"),
            Self::ExpireTime { command } => write!(f, "ERR invalid expire time in '{command}' command"),
            Self::UnknownOption(option) => write!(f, "ERR Unsupported option {option:.64}"),
            Self::NxWithOthers => f.write_str("ERR NX and XX, GT or LT options at the same time are not compatible"),
            Self::GtWithLt => f.write_str("ERR GT and LT options at the same time are not compatible"),
        }
    }
}

/// Parses a command's name and arguments.
pub(crate) fn parse_step(words: &[String]) -> Result<Step, SyntaxError> {
    let (name, arguments) = words.split_first().ok_or(SyntaxError::Usage)?;
    let name = &*name.to_ascii_lowercase();
    let unit_ms = if name.starts_with('p') { 1 } else { SECOND_MS };

    Ok(match (name, arguments) {
        ("get", [key]) => Step::Get(key.clone()),
        ("mget", [_, ..]) => Step::MultiGet(arguments.to_vec()),
        ("exists", [_, ..]) => Step::Exists(arguments.to_vec()),
        ("strlen", [key]) => Step::Length(key.clone()),
        ("dbsize", []) => Step::CountKeys,

        ("set", [key, value, options @ ..]) => Step::Set(with_options(plain_set(key, value), options)?),
        ("setnx", [key, value]) => {
            Step::Set(Set { condition: Some(SetIf::Absent), returns: Returns::OneOrZero, ..plain_set(key, value) })
        }
        ("setex" | "psetex", [key, time, value]) => {
            Step::Set(Set { expiry: Expiry::AfterMs(positive_time(name, time, unit_ms)?), ..plain_set(key, value) })
        }
        ("cas", [key, old, new]) => Step::Set(Set {
            condition: Some(SetIf::Equal(old.clone())),
            expiry: Expiry::Unchanged,
            returns: Returns::OneOrZero,
            ..plain_set(key, new)
        }),
        ("mset", [_, _, ..]) => {
            let (pairs, []) = arguments.as_chunks() else { return Err(SyntaxError::KeyWithoutValue) };
            Step::MultiSet(pairs.iter().map(|[key, value]| (key.clone(), value.clone())).collect())
        }
        ("append", [key, text]) => Step::Append { key: key.clone(), text: text.clone() },

        ("incr", [key]) => Step::Increment { key: key.clone(), amount: 1 },
        ("decr", [key]) => Step::Increment { key: key.clone(), amount: -1 },
        ("incrby", [key, amount]) => Step::Increment { key: key.clone(), amount: integer(amount)? },
        ("decrby", [key, amount]) => {
            let amount = integer(amount)?.checked_neg().ok_or(SyntaxError::DecrementOverflow)?;
            Step::Increment { key: key.clone(), amount }
        }

        ("expire" | "pexpire", [key, time, options @ ..]) => {
            let conditions = expire_conditions(options)?;
            Step::Expire { key: key.clone(), after_ms: milliseconds(name, time, unit_ms)?, conditions }
        }
        ("ttl" | "pttl", [key]) => Step::TimeToLive { key: key.clone(), unit_ms },
        ("persist", [key]) => Step::Persist(key.clone()),

        ("del", [_, ..]) => Step::Delete(arguments.to_vec()),
        ("flushdb", []) => Step::Flush,
        ("flushdb", [mode]) if mode.eq_ignore_ascii_case("sync") || mode.eq_ignore_ascii_case("async") => Step::Flush,
        ("flushdb", _) => return Err(SyntaxError::Options),
        _ => return Err(SyntaxError::Usage),
    })
}

fn integer(word: &str) -> Result<i64, SyntaxError> {
    parse_integer(word).ok_or(SyntaxError::NotAnInteger)
}

/// A negative time has passed, like 0.
fn milliseconds(command: &str, word: &str, unit_ms: u16) -> Result<u64, SyntaxError> {
    match integer(word)?.checked_mul(unit_ms.into()) {
        Some(time @ ..=MAX_TIME_MS) => Ok(time.try_into().unwrap_or(0)),
        _ => Err(SyntaxError::ExpireTime { command: command.to_owned() }),
    }
}

fn positive_time(command: &str, word: &str, unit_ms: u16) -> Result<u64, SyntaxError> {
    match milliseconds(command, word, unit_ms)? {
        0 => Err(SyntaxError::ExpireTime { command: command.to_owned() }),
        time => Ok(time),
    }
}

/// Nothing is added to a date, so it may exceed [`MAX_TIME_MS`].
fn date_ms(word: &str, unit_ms: u16) -> Result<u64, SyntaxError> {
    match integer(word)?.checked_mul(unit_ms.into()) {
        Some(date @ 1..) => Ok(date.unsigned_abs()),
        _ => Err(SyntaxError::ExpireTime { command: "set".to_owned() }),
    }
}

fn plain_set(key: &str, value: &str) -> Set {
    Set {
        key: key.to_owned(),
        value: value.to_owned(),
        condition: None,
        expiry: Expiry::Never,
        returns: Returns::OkOrNil,
    }
}

/// An option of `SET` in lower case, and its argument if it takes one.
#[derive(Default)]
struct SetOption<'a> {
    name: String,
    argument: &'a str,
}

fn with_options(mut set: Set, options: &[String]) -> Result<Set, SyntaxError> {
    let mut condition = SetOption::default();
    let mut expiry = SetOption::default();
    let mut words = options.iter();
    while let Some(name) = words.next().map(|word| word.to_ascii_lowercase()) {
        let chosen = match &*name {
            "nx" | "xx" | "ifeq" => &mut condition,
            "ex" | "px" | "exat" | "pxat" | "keepttl" => &mut expiry,
            "get" => {
                set.returns = Returns::OldValue;
                continue;
            }
            _ => return Err(SyntaxError::Options),
        };

        // An option may be repeated, but excludes the others of its group.
        if !chosen.name.is_empty() && chosen.name != name {
            return Err(SyntaxError::Options);
        }
        if !matches!(&*name, "nx" | "xx" | "keepttl") {
            chosen.argument = words.next().ok_or(SyntaxError::Options)?;
        }
        chosen.name = name;
    }

    set.condition = match &*condition.name {
        "nx" => Some(SetIf::Absent),
        "xx" => Some(SetIf::Present),
        "ifeq" => Some(SetIf::Equal(condition.argument.to_owned())),
        _ => None,
    };
    set.expiry = match &*expiry.name {
        "ex" => Expiry::AfterMs(positive_time("set", expiry.argument, SECOND_MS)?),
        "px" => Expiry::AfterMs(positive_time("set", expiry.argument, 1)?),
        "exat" => Expiry::AtMs(date_ms(expiry.argument, SECOND_MS)?),
        "pxat" => Expiry::AtMs(date_ms(expiry.argument, 1)?),
        "keepttl" => Expiry::Unchanged,
        _ => Expiry::Never,
    };
    Ok(set)
}

fn expire_conditions(options: &[String]) -> Result<Vec<ExpireIf>, SyntaxError> {
    let mut conditions = Vec::new();
    for option in options {
        conditions.push(match &*option.to_ascii_lowercase() {
            "nx" => ExpireIf::Persistent,
            "xx" => ExpireIf::Volatile,
            "gt" => ExpireIf::Later,
            "lt" => ExpireIf::Earlier,
            _ => return Err(SyntaxError::UnknownOption(option.clone())),
        });
    }

    conditions.dedup();
    if conditions.contains(&ExpireIf::Persistent) && conditions.len() > 1 {
        return Err(SyntaxError::NxWithOthers);
    }
    if conditions.contains(&ExpireIf::Later) && conditions.contains(&ExpireIf::Earlier) {
        return Err(SyntaxError::GtWithLt);
    }
    Ok(conditions)
}
