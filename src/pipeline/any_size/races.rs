//! `races`: from traces to the races between their requests.

use super::fold_traces;
use crate::calls::Family;
use crate::pipeline::inputs::repair::repairs_of;
use crate::pipeline::{Context, Inputs, RaceOptions};
use causet_races::RecordedRequests;
use causet_report::outcome::{InputError, Report};

/// Reads traces, and finds the races between their requests. The verdict is violated if one is observed, and unknown if one is
/// possible. Spans that exceed the memory limit of the context go to temporary files.
pub fn races(inputs: &Inputs, options: &RaceOptions, context: &Context) -> Report {
    let recorded =
        fold_traces(inputs, context, <(RecordedRequests, Vec<_>)>::default, |(recording, repairs), spans| {
            let repaired = spans.repaired();
            repairs.extend(repairs_of(&repaired));
            recording.merge(options.record(&repaired.store, &Family::new(&repaired.store), context));
            Ok(())
        });
    let (recording, mut report, spans) = match recorded {
        Ok(((recording, repairs), data)) => {
            data.note_histories(context);
            let mut report = data.new_report("races");
            report.add_repairs(repairs);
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
