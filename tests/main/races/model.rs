//! Interleaves small programs on a model of a database with read committed and row locks. The oracle tries all serial orders.

use super::{Span, search};
use causet_report::outcome::{Certainty, Race, RaceKind};
use causet_systems::node::Random;
use std::collections::{BTreeMap, BTreeSet};

/// A column of a row of `t`, or the rows of `u` with one value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Item {
    Cell { row: u64, column: u64 },
    Group(u64),
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Instruction {
    Begin,
    Read { item: Item, locks: bool },
    Write(Item),
    Savepoint,
    RollbackToSavepoint,
    Commit,
    Rollback,
}

use Instruction::{Begin, Commit, Read, Rollback, RollbackToSavepoint, Savepoint, Write};

impl Instruction {
    fn sql(self, value: u64) -> String {
        match self {
            Read { item: Item::Cell { row, column }, locks } => {
                format!("SELECT c{column} FROM t WHERE id = {row}{}", if locks { " FOR UPDATE" } else { "" })
            }
            Read { item: Item::Group(group), .. } => format!("SELECT count(*) FROM u WHERE g = {group}"),
            Write(Item::Cell { row, column }) => format!("UPDATE t SET c{column} = {value} WHERE id = {row}"),
            Write(Item::Group(group)) => format!("INSERT INTO u (g, v) VALUES ({group}, {value})"),
            Savepoint => "SAVEPOINT s".to_owned(),
            RollbackToSavepoint => "ROLLBACK TO s".to_owned(),
            Begin | Commit | Rollback => format!("{self:?}"),
        }
    }

    fn locked_row(self) -> Option<u64> {
        match self {
            Read { item: Item::Cell { row, .. }, locks: true } | Write(Item::Cell { row, .. }) => Some(row),
            _ => None,
        }
    }
}

fn item(random: &mut Random) -> Item {
    match random.chance(0.3) {
        true => Item::Group(random.below(2)),
        false => Item::Cell { row: random.below(2), column: random.below(5) / 4 },
    }
}

fn program(random: &mut Random) -> Vec<Instruction> {
    let mut program = Vec::new();
    for _ in 0..=random.below(2) {
        let read = item(random);
        let written = if random.chance(0.6) { read } else { item(random) };
        let [read, write] = [Read { item: read, locks: random.chance(0.25) }, Write(written)];
        program.extend(match random.below(8) {
            0 => vec![Begin, read, write, Rollback],
            1 => vec![Begin, read, Savepoint, write, RollbackToSavepoint, Commit],
            2 => vec![write, read],
            3 | 4 => vec![read, write],
            _ => vec![Begin, read, write, Commit],
        });
    }
    program
}

/// What the instrumentation records of transactions.
#[derive(Clone, Copy, PartialEq)]
enum Style {
    Node,
    Python,
    SetupLine,
}

#[derive(Default)]
struct Client {
    program: Vec<Instruction>,
    next: usize,
    /// The start of the statement that is running, and whether it has taken effect.
    running: Option<(u64, bool)>,
    transaction: Option<u64>,
    uncommitted: Vec<Item>,
}

#[derive(Default)]
struct Run {
    spans: Vec<Span>,
    /// The clients in the order in which they committed a write of each item.
    versions: BTreeMap<Item, Vec<usize>>,
    /// The reader, the item, and how many versions it saw.
    reads: Vec<(usize, Item, usize)>,
    locks: BTreeMap<u64, usize>,
}

const CLIENTS: usize = 3;

impl Run {
    /// `None` after a deadlock.
    fn new(random: &mut Random, style: Style) -> Option<Self> {
        let mut run = Self::default();
        let mut clients: Vec<Client> =
            (0..CLIENTS).map(|_| Client { program: program(random), ..Client::default() }).collect();

        for tick in 1..600 {
            let at = random.below(CLIENTS as u64) as usize;
            let client = &mut clients[at];
            let Some(&instruction) = client.program.get(client.next) else { continue };
            match client.running {
                None => client.running = Some((tick, false)),
                Some((start, false)) => client.running = Some((start, run.execute(at, client, tick))),
                Some((start, true)) => {
                    let span = Span {
                        end: tick,
                        ..Span::statement(at as u64, start, "postgresql", &instruction.sql(tick % 3))
                    };
                    run.spans.extend(styled(span, instruction, client.transaction, style));
                    client.transaction.take_if(|_| matches!(instruction, Commit | Rollback));
                    client.running = None;
                    client.next += 1;
                    run.spans.extend((client.next == client.program.len()).then(|| Span::request(at as u64, 0, tick)));
                }
            }
        }
        clients.iter().all(|client| client.next == client.program.len()).then_some(run)
    }

    /// False if the client has to wait for a lock.
    fn execute(&mut self, at: usize, client: &mut Client, tick: u64) -> bool {
        let instruction = client.program[client.next];
        if instruction.locked_row().is_some_and(|row| *self.locks.entry(row).or_insert(at) != at) {
            return false;
        }

        match instruction {
            Begin => client.transaction = Some(tick),
            Read { item, .. } => self.reads.push((at, item, self.versions.entry(item).or_default().len())),
            Write(item) => client.uncommitted.push(item),
            Rollback | RollbackToSavepoint => client.uncommitted.clear(),
            Savepoint | Commit => {}
        }
        if client.transaction.is_none() || matches!(instruction, Commit | Rollback) {
            client.uncommitted.drain(..).for_each(|item| self.versions.entry(item).or_default().push(at));
            self.locks.retain(|_, holder| *holder != at);
        }
        true
    }

    /// Whether some order of these clients has the same order of versions, and shows each read the same writes of the others.
    fn is_serializable(&self, clients: &[usize]) -> bool {
        let ranks = [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]];
        ranks.iter().any(|rank| {
            let mut cells = self.versions.iter().filter(|(item, _)| matches!(item, Item::Cell { .. }));
            let keeps_versions = cells
                .all(|(_, writers)| writers.iter().filter(|at| clients.contains(at)).is_sorted_by_key(|at| rank[*at]));

            let mut reads = self.reads.iter().filter(|(reader, ..)| clients.contains(reader));
            keeps_versions
                && reads.all(|&(reader, item, seen)| {
                    let mut others = self.versions[&item]
                        .iter()
                        .enumerate()
                        .filter(|(_, at)| **at != reader && clients.contains(at));
                    others.all(|(version, writer)| (version < seen) == (rank[*writer] < rank[reader]))
                })
        })
    }
}

fn styled(span: Span, instruction: Instruction, transaction: Option<u64>, style: Style) -> Option<Span> {
    match style {
        Style::Node => Some(span.with("db.postgresql.values", "[]")),
        Style::Python => (!matches!(instruction, Begin | Commit | Rollback)).then_some(span),
        Style::SetupLine => {
            let id = transaction.map_or("autocommit".to_owned(), |id| id.to_string());
            (instruction != Begin).then_some(span.with("causet.db.transaction", &id))
        }
    }
}

fn runs() -> impl Iterator<Item = (u64, Run)> {
    let styles = [Style::Node, Style::Python, Style::SetupLine];
    (0..crate::sized(400, 7_500))
        .filter_map(move |seed| Some((seed, Run::new(&mut Random::new(seed), styles[seed as usize % 3])?)))
}

fn observed(spans: &[Span]) -> Vec<Race> {
    search(&[spans], None).0.into_iter().filter(|race| race.certainty == Certainty::Observed).collect()
}

#[test]
fn nothing_is_observed_where_a_serial_order_exists() {
    let mut kinds = BTreeSet::new();
    for (seed, run) in runs() {
        let mut random = Random::stream(seed, "damage");
        let shifts: Vec<u64> = (0..CLIENTS).map(|_| random.below(30)).collect();
        let shifted = run.spans.iter().map(|span| {
            let process = span.trace as usize / (1 + seed as usize % 2);
            Span { process, start: span.start + shifts[process], end: span.end + shifts[process], ..span.clone() }
        });
        let sampled = run.spans.iter().filter(|span| span.trace != seed / 3 % 3).cloned();
        let cut_at = random.below(100);
        let cut_off = run.spans.iter().filter(|span| span.end < cut_at).cloned();
        let begun_late = run.spans.iter().filter(|span| span.end > cut_at / 4).cloned();

        for spans in [run.spans.clone(), shifted.collect(), sampled.collect(), cut_off.collect(), begun_late.collect()]
        {
            for race in observed(&spans) {
                let traces =
                    race.example.requests.iter().map(|request| request.span.trace_id.parse::<usize>().unwrap() - 1);
                assert!(!run.is_serializable(&traces.collect::<Vec<_>>()), "seed {seed}: {race:#?}");
                kinds.insert(race.kind);
            }
        }
    }
    assert_eq!(Vec::from_iter(kinds), [RaceKind::LostUpdate, RaceKind::CheckThenInsert, RaceKind::WriteSkew]);
}

#[test]
fn partitions_do_not_matter() {
    for (seed, run) in runs().take(crate::sized(60, 300)) {
        let (first, rest): (Vec<Span>, Vec<Span>) = run.spans.iter().cloned().partition(|span| span.trace == 0);
        assert_eq!(search(&[&rest, &first], None), search(&[&run.spans], None), "seed {seed}");
    }
}
