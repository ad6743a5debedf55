//! Replays exports into the live analysis of the collector, on a clock of its own. `live_oracle.py` grades what it prints.
//!
//! Each line of the input is the second at which an export arrives, a space, and the export as OTLP JSON. Each line of the output
//! is the second of an announcement, a space, and the announcement as `causet collect --json` prints it.

#![expect(clippy::disallowed_methods, reason = "simulated time needs an instant to start from")]

use causet_collect::{CollectOptions, LiveTraces};
use causet_pipeline::{Context, read_bytes};
use std::error::Error;
use std::io::{BufRead, Write};
use std::time::{Duration, Instant};

fn main() -> Result<(), Box<dyn Error>> {
    let (began, context) = (Instant::now(), Context::default());
    let mut live = LiveTraces::new(&CollectOptions::default(), began);
    let mut out = std::io::stdout().lock();

    // As the collector does, it analyzes once a second.
    let mut next_analysis = Duration::from_secs(1);
    for line in std::io::stdin().lock().lines() {
        let line = line?;
        let (second, export) = line.split_once(' ').ok_or("expected a second and an export")?;
        let arrival = Duration::try_from_secs_f64(second.parse()?)?;

        while next_analysis <= arrival {
            let news = live.judge(began + next_analysis, false).and_then(|(_, news)| news);
            for announcement in news.map_or_default(|news| causet_render::news_as_json(&news)).lines() {
                writeln!(out, "{} {announcement}", next_analysis.as_secs())?;
            }
            next_analysis += Duration::from_secs(1);
        }
        live.add(&read_bytes("export", export.as_bytes(), &context).spans, began + arrival);
    }
    Ok(())
}
