//! The commands of a key-value store as uses of one table.
//!
//! A row is a key, or a field or member of one. Its value is in a column that is named after the type of the key.

use super::lexer::Slot;
use super::redis::{CommandClass, CommandLine, Framing};
use super::{
    ColumnAssignment, IfPresent, RowCondition, SlotValue, SqlOperand, SqlVerb, StatementStep, TableUse, Template,
    UseRole,
};
use std::sync::Arc;

/// The column with the key. It is the first condition of each use.
pub const KEY_COLUMN: &str = "key";
const FIELD_COLUMN: &str = "field";

/// The first command in the text of a span, and the later ones that use a key or affect a transaction.
pub(super) fn relevant(text: &str, framing: Framing) -> Vec<CommandLine> {
    let mut lines = framing.split(text).lines;

    // Unless the batch size confirms the split, a line may be the rest of a script or of a value.
    let is_confirmed = framing.batch_size == Some(lines.len());
    if !is_confirmed && lines.len() > 1 && lines[0].name == "EVAL" {
        lines = CommandLine::parse(text).into_iter().collect();
    }

    let mut lines = lines.into_iter();
    let first = lines.next();
    let later = lines.filter(|line| match steps(line, 0) {
        Some(steps) => !steps.is_empty(),
        None => is_confirmed || line.class() != CommandClass::Unknown,
    });
    first.into_iter().chain(later).map(without_script_source).collect()
}

/// Keeps only the keys of a script. Its source is not quoted, but ends with a bracket or `end` before their number.
fn without_script_source(line: CommandLine) -> CommandLine {
    if line.class() != CommandClass::Script {
        return line;
    }

    let count_at = |at: usize| line.arguments.get(at)?.as_ref()?.parse::<usize>().ok();
    let ends_source = |word: &String| word.ends_with([')', ']', ';']) || word == "end";
    let mut counts = (1..line.arguments.len()).rev().filter_map(|at| Some((at, count_at(at)?)));
    let keys = counts.find(|(at, _)| *at == 1 || line.arguments[at - 1].as_ref().is_some_and(ends_source));
    let arguments =
        keys.map_or(vec![None], |(at, count)| line.arguments[at + 1..].iter().take(count).cloned().collect());
    CommandLine { arguments, ..line }
}

/// A text that is equal for commands with the same template.
pub(super) fn signature(lines: &[CommandLine]) -> String {
    lines.iter().map(|line| format!("{} {} {}\n", line.name, line.arguments.len(), if_present(line) as u8)).collect()
}

pub(super) fn slots(lines: Vec<CommandLine>) -> Vec<Slot> {
    let arguments = lines.into_iter().flat_map(|line| line.arguments);
    arguments.map(|argument| Slot::Literal(argument.map_or(SlotValue::Unknown, SlotValue::Text))).collect()
}

pub(super) fn template(lines: &[CommandLine]) -> Template {
    let mut all = Vec::new();
    let mut first_slot = 0;
    for line in lines {
        // Nearly all commands name their key first.
        let unknown = || TableUse {
            role: UseRole::NotUnderstood,
            may_write: line.class() != CommandClass::Read,
            ..Uses { line, first_slot }.key(0)
        };
        all.extend(steps(line, first_slot).unwrap_or_else(|| vec![StatementStep::Use(Arc::new(unknown()))]));
        first_slot += line.arguments.len();
    }

    let names: Vec<&str> = lines.iter().map(|line| &*line.name).collect();
    Template { shape: names.join("; "), is_key_value: true, steps: all }
}

fn if_present(line: &CommandLine) -> IfPresent {
    let options = line.arguments.get(2..).unwrap_or_default();
    match &*line.name {
        "SETNX" | "HSETNX" | "MSETNX" | "ADD" => IfPresent::Skip,
        "SET" if options.iter().flatten().any(|option| option.eq_ignore_ascii_case("NX")) => IfPresent::Skip,
        // A lifetime takes two words, so an odd number of redacted options includes a flag.
        "SET" if options.contains(&None) && options.len() % 2 == 1 => IfPresent::MaybeSkip,
        // Scores and members come in pairs, so a further word is a flag such as `GT`.
        "ZADD"
            if options.len().is_multiple_of(2)
                || line.arguments[1].as_ref().is_some_and(|word| word.parse::<f64>().is_err()) =>
        {
            IfPresent::MaybeSkip
        }
        _ => IfPresent::Unspecified,
    }
}

/// Builds the uses of one command from the positions of its arguments.
struct Uses<'a> {
    line: &'a CommandLine,
    first_slot: usize,
}

impl Uses<'_> {
    fn argument(&self, at: usize) -> SqlOperand {
        if at < self.line.arguments.len() { SqlOperand::Slot(self.first_slot + at) } else { SqlOperand::Opaque }
    }

    /// Every nth position, and at least the first.
    fn positions(&self, first: usize, step: usize) -> impl Iterator<Item = usize> {
        (first..self.line.arguments.len().max(first + 1)).step_by(step)
    }

    fn key(&self, at: usize) -> TableUse {
        TableUse { conditions: vec![RowCondition::equal(KEY_COLUMN, self.argument(at))], ..TableUse::default() }
    }

    fn field(&self, at: usize) -> TableUse {
        let mut used = self.key(0);
        used.conditions.push(RowCondition::equal(FIELD_COLUMN, self.argument(at)));
        used
    }

    fn write(&self, row: TableUse, column: &str, value: SqlOperand) -> TableUse {
        let assignments = vec![ColumnAssignment { column: column.to_owned(), value }];
        TableUse { verb: SqlVerb::Update, assignments, if_present: if_present(self.line), ..row }
    }
}

fn read(mut row: TableUse, column: &str) -> TableUse {
    row.projected.is_all = column == "*";
    row.projected.names.insert(column.to_owned());
    row
}

fn delete(row: TableUse) -> TableUse {
    TableUse { verb: SqlVerb::Delete, ..row }
}

/// `None` for a command whose rows are not modeled.
fn steps(line: &CommandLine, first_slot: usize) -> Option<Vec<StatementStep>> {
    let of = Uses { line, first_slot };
    let relative = SqlOperand::Increment;
    let uses: Vec<TableUse> = match &*line.name {
        "WATCH" => return Some(vec![StatementStep::Watch]),
        "EXEC" | "UNWATCH" | "DISCARD" => return Some(vec![StatementStep::Unwatch]),
        "SELECT" => return Some(vec![StatementStep::UseSchema(of.argument(0))]),

        "GET" | "GETEX" => vec![read(of.key(0), "string")],
        "MGET" => of.positions(0, 1).map(|at| read(of.key(at), "string")).collect(),
        "EXISTS" => of.positions(0, 1).map(|at| read(of.key(at), "*")).collect(),
        "SET" | "SETNX" | "ADD" => {
            vec![TableUse { expires: line.arguments.len() > 3, ..of.write(of.key(0), "string", of.argument(1)) }]
        }
        "SETEX" | "PSETEX" => vec![TableUse { expires: true, ..of.write(of.key(0), "string", of.argument(2)) }],
        "MSET" | "MSETNX" => of.positions(0, 2).map(|at| of.write(of.key(at), "string", of.argument(at + 1))).collect(),
        "INCR" | "INCRBY" | "INCRBYFLOAT" | "DECR" | "DECRBY" | "APPEND" => {
            vec![of.write(of.key(0), "string", relative)]
        }
        "DEL" | "UNLINK" | "DELETE" => of.positions(0, 1).map(|at| delete(of.key(at))).collect(),

        "HGET" | "HMGET" | "HEXISTS" => of.positions(1, 1).map(|at| read(of.field(at), "hash")).collect(),
        "HGETALL" | "HVALS" => vec![read(of.key(0), "hash")],
        "HSET" | "HMSET" | "HSETNX" => {
            of.positions(1, 2).map(|at| of.write(of.field(at), "hash", of.argument(at + 1))).collect()
        }
        "HINCRBY" | "HINCRBYFLOAT" => vec![of.write(of.field(1), "hash", relative)],

        "SISMEMBER" => vec![read(of.field(1), "set")],
        "SCARD" | "SMEMBERS" => vec![read(of.key(0), "set")],
        "SADD" | "SREM" => of.positions(1, 1).map(|at| of.write(of.field(at), "set", SqlOperand::Derived)).collect(),
        "LLEN" | "LRANGE" | "LINDEX" => vec![read(of.key(0), "list")],
        "LPUSH" | "RPUSH" => vec![of.write(of.key(0), "list", relative)],
        "ZSCORE" => vec![read(of.field(1), "sorted set")],
        "ZCARD" | "ZCOUNT" => vec![read(of.key(0), "sorted set")],
        "ZADD" | "ZINCRBY" => vec![of.write(of.field(line.arguments.len().max(2) - 1), "sorted set", relative)],

        // A script is atomic. It counts as a delete with a condition, which is how a lock is released.
        _ if line.class() == CommandClass::Script => {
            of.positions(0, 1).map(|at| TableUse { role: UseRole::Script, ..delete(of.key(at)) }).collect()
        }

        _ if matches!(line.class(), CommandClass::NoValue | CommandClass::Expiry) => Vec::new(),
        _ if line.arguments.is_empty() => Vec::new(),
        _ => return None,
    };
    Some(uses.into_iter().map(|used| StatementStep::Use(Arc::new(used))).collect())
}
