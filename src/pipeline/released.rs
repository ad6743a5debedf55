//! The functions whose options and results cannot grow. Each calls its successor, and returns the [`Report`] alone.

use super::{CheckOptions, CheckRequest, Context, Data, Inputs, Plan};
use crate::outcome::Report;

/// Checks each history, and the operations of all traces together. [`CheckRequest::check`] also returns remarks.
pub fn check(data: &Data, options: &CheckOptions, context: &Context) -> Report {
    CheckRequest::from(options.clone()).check(data, context).report
}

/// Reads and checks one input after the other: see [`CheckRequest::check_each`].
pub fn check_each(inputs: &Inputs, options: &CheckOptions, context: &Context, mut done: impl FnMut(&Report)) -> Report {
    CheckRequest::from(options.clone()).check_each(inputs, context, |part| done(part)).report
}

/// Runs a plan: see [`Plan::run`].
pub fn gate(plan: &Plan, inputs: &Inputs, context: &Context) -> Report {
    plan.run(inputs, context).report
}
