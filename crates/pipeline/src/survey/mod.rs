//! The fold over traces behind `analyze`, `diff` and `gate`.
//!
//! [`Survey::of`] counts a group of whole traces, [`Survey::merge`] adds another group, and [`Survey::conclude`] turns the counts
//! into findings, coverage and reasons to withhold a pass. A run in memory is the case of one group. What the subcommands do
//! differently on purpose is in the [`Policy`].
//!
//! Root causes, critical paths and exact percentiles are no sums. The caller finds them in all traces, or with the help of a
//! sample, and puts them into the report before it concludes.

mod changes;
mod conclude;
mod policy;
mod totals;

pub(crate) use changes::compare_calls;
pub(crate) use conclude::{Baseline, Rules, Unconfigured};
pub(crate) use policy::{Policy, Purpose, Scope};

use crate::Context;
use crate::inputs::proviso::Proviso;
use crate::inputs::repair::leaked_contexts;
use causet_analyses::compare::{CallTotals, Calls};
use causet_analyses::detect::{Tallies, View};
use causet_checkers::budget::Stop;
use causet_gate::complete::missing_parents;
use causet_report::outcome::{Analysis, Extent, Repair};
use causet_traces::calls::undecided::Undecided;
use causet_traces::calls::{Family, LooseEnds, UnreadFields};
use causet_traces::causal::CausalOutline;
use causet_traces::store::SpanStore;
use changes::Profile;
use serde::{Deserialize, Serialize};
use totals::Totals;

/// What groups of whole traces show. The default is the survey of no trace.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Survey {
    pub extent: Extent,
    tallies: Tallies,
    /// The tallies if all undecided spans have failed; `None` if there are none, or no verdict depends on them.
    worst_case: Option<Tallies>,
    /// The tallies by the recorded names of spans; `None` if no route has replaced one. Only a gate counts them.
    as_recorded: Option<Box<Survey>>,
    /// Only partitions count these two, since one group has exact durations.
    totals: Totals,
    calls: CallTotals,
    profile: Profile,
    leaked_contexts: Vec<Repair>,
    pub undecided: Undecided,
    /// The spans that are missing although a child is there. Only a gate counts them.
    pub missing_spans: u64,
    untimed_spans: u64,
    loose_ends: LooseEnds,
    /// The fields of tables that nothing has read.
    unread_fields: UnreadFields,
}

impl Survey {
    /// Counts repaired traces that are to be judged.
    pub(crate) fn of(store: &SpanStore, graph: &CausalOutline, policy: &Policy<'_>, stop: &Stop) -> Self {
        let family = graph.family();
        let (totals, mut survey) = rayon::join(
            || match policy.scope == Scope::Whole || policy.purpose == Purpose::Diff {
                true => Totals::default(),
                false => Totals::of(store, graph, policy.filter),
            },
            || Self::with_tallies(tallies(store, graph, policy, stop), store, family, policy),
        );
        survey.totals = totals;
        survey.loose_ends = LooseEnds::of(store, family);
        survey.undecided = Undecided::among(store, store.undecided_spans().ones());
        survey.unread_fields = UnreadFields::of(store);

        match policy.purpose {
            Purpose::Analyze => survey.leaked_contexts.extend(leaked_contexts(store, family)),
            Purpose::Gate => survey.missing_spans = missing_parents(store, family) as u64,
            Purpose::Diff => return survey,
        }
        if policy.has_verdict() {
            survey.untimed_spans = store.iter().filter(|span| !span.is_timed()).count() as u64;
            survey.worst_case =
                store.with_undecided_failed().map(|store| tallies(&store, &CausalOutline::new(&store), policy, stop));
        }
        survey
    }

    /// Adds the survey of the same traces before routes have replaced their names.
    pub(crate) fn add_recorded(&mut self, recorded: Self) {
        let Self { tallies, worst_case, .. } = recorded;
        self.as_recorded = Some(Box::new(Self { tallies, worst_case, ..Self::default() }));
    }

    fn take_recorded(&mut self) -> Box<Self> {
        self.as_recorded.take().unwrap_or_else(|| {
            Box::new(Self { tallies: self.tallies.clone(), worst_case: self.worst_case.clone(), ..Self::default() })
        })
    }

    /// Counts repaired traces that others are compared with.
    pub(crate) fn of_reference(store: &SpanStore, family: &Family, policy: &Policy<'_>) -> Self {
        let tallies = match policy.purpose {
            Purpose::Diff => Tallies::of_leaders(store, |_| true),
            Purpose::Analyze | Purpose::Gate => Tallies::reference(store, family, |_| true),
        };
        Self::with_tallies(tallies, store, family, policy)
    }

    /// Adds what both sides of a comparison count alike.
    fn with_tallies(tallies: Tallies, store: &SpanStore, family: &Family, policy: &Policy<'_>) -> Self {
        let extent = Extent { traces: store.traces().len() as u64, spans: store.len() as u64 };
        let mut survey = Self { extent, tallies, ..Self::default() };
        if policy.scope == Scope::PartWithCalls {
            survey.calls = CallTotals::of(Calls::new(store, family, |_| true));
        }
        if policy.purpose == Purpose::Diff {
            survey.profile = Profile::new(store, family, policy.scope == Scope::Whole);
        }
        survey
    }

    /// Adds the survey of other traces, which was made with the same policy.
    pub(crate) fn merge(&mut self, mut other: Self) {
        if self.as_recorded.is_some() || other.as_recorded.is_some() {
            let mut recorded = self.take_recorded();
            recorded.merge(*other.take_recorded());
            self.as_recorded = Some(recorded);
        }

        let Self {
            extent,
            tallies,
            worst_case,
            as_recorded: _,
            totals,
            calls,
            profile,
            leaked_contexts,
            undecided,
            missing_spans,
            untimed_spans,
            loose_ends,
            unread_fields,
        } = other;

        if self.worst_case.is_some() || worst_case.is_some() {
            let ours = self.worst_case.get_or_insert_with(|| self.tallies.clone());
            ours.merge(worst_case.unwrap_or_else(|| tallies.clone()));
        }
        self.tallies.merge(tallies);

        self.extent.traces += extent.traces;
        self.extent.spans += extent.spans;
        self.totals.merge(totals);
        self.calls.merge(calls);
        self.profile.merge(profile);
        self.leaked_contexts.extend(leaked_contexts);
        self.undecided.merge(undecided);
        self.missing_spans += missing_spans;
        self.untimed_spans += untimed_spans;
        self.loose_ends.merge(loose_ends);
        self.unread_fields.merge(unread_fields);
    }

    /// Moves the overview of all partitions into an analysis. Tables that only a sample can give stay.
    pub(crate) fn move_totals_to(&mut self, analysis: &mut Analysis) {
        std::mem::take(&mut self.totals).replace_in(analysis);
    }

    /// The calls of all partitions.
    pub(crate) fn take_calls(&mut self) -> Calls {
        std::mem::take(&mut self.calls).calls()
    }

    /// The unread fields that the verdict of one expectation rests on.
    pub(crate) fn unread_for(&self, that: &causet_gate::Expression, context: &Context) -> Option<Proviso> {
        Proviso::of_unread(self.unread_fields.with(that.least_relevant_content()), context.reading())
    }

    /// The unread fields that a verdict rests on.
    pub(crate) fn unread(&self, context: &Context) -> Option<Proviso> {
        Proviso::of_unread(self.unread_fields.names(), context.reading())
    }
}

fn tallies(store: &SpanStore, graph: &CausalOutline, policy: &Policy<'_>, stop: &Stop) -> Tallies {
    let (settings, is_whole) = (policy.thresholds, policy.scope == Scope::Whole);
    match policy.purpose {
        Purpose::Diff => Tallies::of_servers(store, graph.family(), settings, is_whole, stop),
        Purpose::Analyze | Purpose::Gate => {
            let view = View::until(store, graph, settings, stop).of_all_traces(is_whole);
            // A verdict must not depend on a guess about whether the system is still running.
            Tallies::new(&if policy.purpose == Purpose::Gate { view.of_finished_traces() } else { view }, settings)
        }
    }
}
