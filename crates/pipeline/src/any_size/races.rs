//! `races`: from traces to the races between their requests.

use super::fold_traces;
use crate::inputs::blind_spots::BlindSpots;
use crate::{Context, Inputs, RaceOptions};
use causet_races::RecordedRequests;
use causet_report::outcome::{InputError, Report};
use causet_traces::calls::Family;

/// Reads traces, and finds the races between their requests. The verdict is violated if one is observed, and unknown if one is
/// possible. Spans that exceed the memory limit of the context go to temporary files.
pub fn races(inputs: &Inputs, options: &RaceOptions, context: &Context) -> Report {
    let recorded =
        fold_traces(inputs, context, <(RecordedRequests, BlindSpots)>::default, |(recording, unseen), spans| {
            let repaired = spans.repaired();
            let family = Family::new(&repaired.store);
            unseen.add(&repaired, &family);
            recording.merge(options.record(&repaired.store, &family, context));
            Ok(())
        });
    let (recording, mut report, spans) = match recorded {
        Ok(((recording, unseen), data)) => {
            data.note_histories(context);
            let mut report = data.report("races");
            unseen.name_in(&mut report);
            // A page shows the traces of the races.
            (recording, report, context.has_page().then_some(data.spans))
        }
        Err(message) => {
            let errors = vec![InputError { path: "traces".to_owned(), position: None, message }];
            return Report { errors, ..Report::new("races") };
        }
    };

    if report.errors.is_empty() {
        options.search(recording, context, &mut report);
    }
    if let Some(spans) = spans {
        context.exhibit_traces(&spans.repaired().store, &report);
    }

    // An unreadable part may have the other half of a race.
    report.require_whole_inputs();
    report.cause = context.stopped().or(report.cause.take());
    report
}
