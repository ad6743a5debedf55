//! What the spans say about a suspect beside its counts: where, and with which error, inner span or event.

use super::quotes;
use super::sightings::Sightings;
use crate::outcome::RootCause;
use crate::root_cause::calls::parties::Column;
use crate::root_cause::calls::{Calls, paths};
use crate::root_cause::clue::{Change, Clue};
use crate::root_cause::contrast::Contrast;
use crate::root_cause::measures::timing::Place;
use crate::root_cause::scope::Separator;
use crate::statistics::{quantile, sorted};
use crate::units::show_duration;

/// Shorter times between two attempts are not worth a mention.
const NOTABLE_RETRY_NS: u64 = 50_000_000;

/// Adds the words of the spans to the reason of a suspect, and names its operation as they do.
pub(crate) fn quote<'a>(
    cause: &mut RootCause,
    clue: &Clue<'_>,
    calls: &Calls<'a>,
    contrast: Contrast<'_>,
    sightings: &Sightings<'a>,
) {
    let Sightings { bad, good, .. } = sightings;
    // Filters and scripts know an operation by the name of its spans. A sample of the traces may have none of them.
    if let Some(work) = &cause.operation {
        let span = bad.first().filter(|span| calls.names.text(calls.names.work(**span)) == work);
        cause.operation =
            Some(span.map(|span| span.name_text()).or(contrast.now.span_name(work)).unwrap_or(work).to_owned());
    }

    match clue.change {
        Change::Failures(operation, _) => {
            cause.reason.extend(quotes::error(calls, bad));

            let failing = contrast.now.failures.get(operation);
            if failing.is_some_and(|failing| failing.overlong_ns().is_some()) {
                let waited = sorted(bad.iter().filter_map(|span| Some(calls.account.timed_out(*span)?.duration())));
                let timeout = quantile(&waited, 0.5).map(show_duration);
                cause.reason.extend(timeout.map(|time| format!("; the timeout comes after {time}")));
            }

            let retry = failing.and_then(|failing| failing.retry_ns());
            let retry = retry.filter(|ns| *ns >= NOTABLE_RETRY_NS).map(show_duration);
            cause.reason.extend(retry.map(|time| format!("; each retry delays the caller by {time}")));
        }
        Change::Timing(place, _) => {
            let inner = matches!(place, Place::Own { .. }).then(|| quotes::inner_span(calls, bad, good)).flatten();
            if let Some(inner) = &inner {
                cause.operation = Some(inner.name.to_owned());
                cause.reason.extend(inner.is_telling.then(|| format!(", mostly in `{}`", quotes::quoted(inner.name))));
            }
            let [bad, good] = inner.as_ref().map_or([bad, good], |inner| inner.spans.each_ref());
            cause.reason.extend(quotes::event(bad, good));

            // The host may be another name of the callee, or a proxy without spans in front of it.
            if let Place::Gap { service, is_message: false, .. } = place {
                let hosts = bad.iter().map(|call| (Some(calls.names.text(calls.names.peer(*call).name)), 1));
                let host = quotes::prevailing(hosts).filter(|host| paths::is_other_host(host, service));
                cause.reason.extend(host.map(|host| format!("; they go through {host}")));
            }
        }
        _ => {}
    }
}

/// Says where a change is, unless the name of the suspect does.
pub(crate) fn locate(cause: &mut RootCause, clue: &Clue<'_>, separators: &[Separator<'_>]) {
    if cause.instance.is_none() && matches!(clue.change, Change::EarlyEnd(..) | Change::Unanswered(..)) {
        let instances = separators.iter().filter(|of| of.column == Column::Instance && of.is_significant);
        cause.instance = Some(sorted(instances.map(|of| of.value)).join(", ")).filter(|names| !names.is_empty());
    }

    let Some(best) = separators.first().filter(|best| best.is_sharp()) else { return };
    let value = quotes::quoted(best.value);
    let scope = match best.column {
        Column::Instance | Column::Address if cause.instance.is_some() => return,
        Column::Version => format!("version {value}"),
        Column::Instance => format!("instance {value}"),
        Column::Host => format!("host {value}"),
        Column::Zone => format!("zone {value}"),
        Column::Address => format!("the address {value}"),
        // These values may be private.
        Column::UserAgent => "one user agent".to_owned(),
        Column::ClientAddress => "one client address".to_owned(),
    };
    cause.reason += &format!("; it is concentrated on {scope}");
}
