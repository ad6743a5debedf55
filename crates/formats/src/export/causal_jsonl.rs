//! `causal-jsonl`: the causal order as JSON lines, one event per line. Output only.

use crate::{Format, Writes};
use causet_traces::store::{EventName, OrderedEvent};
use serde_json::{Map, Value, json};
use std::io::{self, Write};

pub(crate) const FORMAT: Format =
    Format::output("causal-jsonl", include_str!("../docs/causal-jsonl.md"), Writes::Order(write_order));

fn write_order(rows: &mut dyn Iterator<Item = OrderedEvent<'_>>, to: &mut (dyn Write + Send)) -> io::Result<()> {
    for row in rows {
        serde_json::to_writer(&mut *to, &line(row))?;
        to.write_all(b"\n")?;
    }
    Ok(())
}

fn line(row: OrderedEvent<'_>) -> Value {
    let event = match row.name {
        EventName::Number(number) => json!(number),
        EventName::Text(text) => json!(text),
    };
    let vector: Map<_, _> = row.vector.into_iter().map(|(lane, seq)| (lane.to_owned(), json!(seq))).collect();
    let mut line = json!({
        "event": event, "node": row.node, "incarnation": row.incarnation, "seq": row.seq,
        "vector": vector, "lamport": row.lamport,
    });
    if !row.complete {
        line["complete"] = json!(false);
    }

    line["trace_id"] = format!("{:032x}", row.span.trace_id()).into();
    line["span_id"] = format!("{:016x}", row.span.id()).into();
    line["name"] = row.span.name_text().into();
    line["text"] = row.text.into();
    line
}
