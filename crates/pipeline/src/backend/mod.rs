//! Backends as inputs: reads the traces of a window from Jaeger, Tempo or Zipkin.
//!
//! `address` parses the input, `http` sends requests, `api` knows each server's paths, and `search` divides the window until
//! `capacity` shows that no response is cut. The responses go through the readers of files.

mod address;
mod api;
mod capacity;
mod http;
mod sample;
mod search;

use super::context::filter::{Filter, Moment};
use super::{Context, Done};
use address::Address;
use api::Api;
use causet_formats::Reading;
use causet_formats::input::Loaded;
use causet_report::outcome::{InputAccount, InputError};
use causet_report::units::counted;
use search::Harvest;
use std::ops::Range;

/// The window if none is given.
const DEFAULT_WINDOW_NS: u64 = 3_600_000_000_000;

/// Appends the traces that the input and the filter of the context select.
pub(super) fn load(input: &str, context: &Context, reading: &mut Reading) -> Result<Loaded, InputError> {
    // An input that is malformed may have a secret in it.
    let fail = |path: String, message: String| InputError { path, position: None, message };
    let address = Address::parse(input).map_err(|message| fail(address::without_secrets(input), message))?;
    let account = harvest(input, &address, context, reading).map_err(|message| fail(input.to_owned(), message))?;
    Ok(account.into())
}

fn harvest(input: &str, address: &Address, context: &Context, reading: &mut Reading) -> Result<InputAccount, String> {
    let now = context.search_time();
    let filter = address.overriding(context.search());
    let windows = windows(&filter, now)?;
    let stage = format!("reading {input}");
    context.at(&stage, Done::Begun);
    let api = Api::connect(address, context)?;
    let mut harvest = Harvest::new(&api, &filter, (context, &stage), now);
    let failure = harvest.run(&windows).err().filter(|_| context.stop().raised().is_none());
    let searched = harvest.has_searched;
    reading.spans.begin_count();
    reading.spans.begin_input(input);
    let (traces, mut gaps) = harvest.finish(reading).map_err(|error| error.to_string())?;
    match failure {
        Some(message) if traces == 0 => return Err(message),
        Some(message) => gaps.push("the rest of the window", message),
        None => {}
    }
    if searched {
        let shown: Vec<String> = windows.iter().map(show_window).collect();
        let default = if filter.since.is_none() { "; --since sets another start" } else { "" };
        let own = api.own_service().filter(|_| filter.services.is_empty());
        let own = own.map(|name| format!("; without Jaeger's own, which --service {name} selects")).unwrap_or_default();
        context.note(&format!("{input}: {} {}{default}{own}", counted(traces as u64, "trace"), shown.join(" and ")));
    } else if traces == 0 {
        context.note(&format!("{input}: no trace has this id"));
    }
    Ok(InputAccount {
        path: input.to_owned(),
        format: api.format().to_owned(),
        bytes: api.client.received_bytes(),
        spans: reading.spans.counted_spans(),
        skipped: gaps,
        ..InputAccount::default()
    })
}

/// The window of the filter, and then its reference window.
fn windows(filter: &Filter, now: u64) -> Result<Vec<Range<u64>>, String> {
    let at = |moment: Moment| moment.counted_from(now);
    let until = filter.until.map_or(now, at);
    let since = filter.since.map_or(until.saturating_sub(DEFAULT_WINDOW_NS), at);
    let reference = filter.reference.map(|(from, to)| at(from)..at(to));
    let windows: Vec<Range<u64>> = std::iter::once(since..until).chain(reference).collect();
    match windows.iter().find(|window| window.is_empty()) {
        Some(window) => Err(format!("the window {} ends before it starts", show_window(window))),
        None => Ok(windows),
    }
}

fn timestamp(nanos: u64) -> jiff::Timestamp {
    jiff::Timestamp::from_nanosecond(nanos.into()).unwrap_or_default()
}

fn show_window(window: &Range<u64>) -> String {
    format!("from {:.0} to {:.0}", timestamp(window.start), timestamp(window.end))
}
