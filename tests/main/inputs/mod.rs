//! Files as tools, terminals and people write them give the result of a clean file, or a message that names the cause.

pub(crate) mod archives;
mod as_saved;
#[cfg(feature = "backends")]
mod backend_server;
#[cfg(feature = "backends")]
mod backends;
mod cases;
mod collector_files;
mod denied;
mod envelopes;
mod exporters;
mod formats;
mod fuzzing;
mod limits;
mod logs;
mod mapped;
mod ordinary;
mod outcomes;
mod parts;
mod recorders;
mod rewritten;
mod robustness;
mod round_trips;
mod shapes;
mod tables;
mod trace_context;
mod tracers;
mod unread;
mod vendors;

use causet_formats::by_id;
use causet_pipeline::{Context, Data, read_bytes};

/// A stale read, as complete operations.
const STALE: &str = r#"{"process":"ann","f":"write","key":"x","input":1,"call":100,"return":150}
{"process":"ann","f":"write","key":"x","input":2,"call":200,"return":250}
{"process":"bob","f":"read","key":"x","output":1,"call":300,"return":350}
"#;

fn read(bytes: impl AsRef<[u8]>) -> Data {
    read_bytes("input", bytes.as_ref(), &Context::default())
}

/// The spans and operations that were read, in causet's own formats; or what is wrong.
fn content(data: &Data) -> Result<String, String> {
    if let Some(problem) =
        data.errors.first().map(ToString::to_string).or_else(|| data.inputs.iter().find_map(|input| input.lost()))
    {
        return Err(problem);
    }
    let mut text = Vec::new();
    by_id("otlp-json").unwrap().write_spans(&data.spans, &mut text).unwrap();
    data.histories.iter().for_each(|(_, history)| by_id("jsonl").unwrap().write_history(history, &mut text).unwrap());
    Ok(String::from_utf8(text).unwrap())
}
