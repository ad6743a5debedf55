//! From any answer to its data: searches, the server for agents, hints, and the ids in reports.

#[cfg(feature = "mcp")]
mod agents;
mod cases;
mod guesses;
mod hints;
mod ids;
mod search;
mod selections;
mod words;

use crate::kit::{CLIENT, Desk, MS, SERVER, Sketch};

const SECRET: &str = "hunter2-secret";

/// Request `n` takes `10 + n` ms, and belongs to the tenant `n % 3`. The name of its query has a private value.
fn requests(count: u64) -> Vec<Sketch> {
    const STATEMENT: &str = "SELECT id FROM users WHERE password = 'hunter2-secret'";

    let mut spans = Vec::new();
    for number in 1..=count {
        let start = (count - number) * 1000 * MS;
        let root = Sketch::new(number, "GET /login", start, start + (10 + number) * MS)
            .of("web", SERVER)
            .with("tenant", number % 3);
        let query = Sketch::new(1000 + number, STATEMENT, start + MS, start + 5 * MS).below(&root).of("web", CLIENT);
        spans.push(query.with("db.system", "postgresql").with("db.statement", STATEMENT));
        spans.push(root);
    }
    spans
}

/// A folder with these spans in `spans.jsonl` and in `spans.parquet`.
fn recorded(spans: &[Sketch]) -> Desk {
    let desk = Desk::new();
    desk.record(spans);
    desk.run("convert spans.jsonl --to parquet=spans.parquet").exits(0);
    desk
}

/// The part of a message from `start` to `end`, with both.
#[track_caller]
fn advised(message: &str, start: &str, end: &str) -> String {
    let rest = message.split_once(start).unwrap_or_else(|| panic!("no `{start}` in {message}")).1;
    format!("{start}{}{end}", rest.split_once(end).unwrap().0)
}
