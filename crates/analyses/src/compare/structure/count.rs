//! Counts the calls of each visit. Names are numbers until all visits are counted.

use super::by_test::{TestNames, TestRuns};
use super::names::{Name, Names, Spelling, Vocabulary, incomplete_traces, is_served};
use super::{Handler, Structure, Target};
use causet_traces::calls::waiting::{is_leaked, precedes};
use causet_traces::calls::{Classes, Failures, Family};
use causet_traces::causal::resolution::Resolutions;
use causet_traces::causal::span_ref;
use causet_traces::store::{SpanKind, SpanStore, StoredSpan};
use causet_traces::transactions::{CodePlaces, StatementSpans};
use foldhash::HashMap;
use foldhash::fast::RandomState;
use indexmap::{IndexMap, IndexSet};
use std::rc::Rc;

/// A call is ordered against this many different calls after it, which keeps the cost linear. In a visit with more
/// calls, their positions show the order of the distant ones.
const MAX_ORDERED_CALLS: usize = 16;

/// Whether another span has recorded the same statement.
type IsDouble<'a> = dyn FnMut(StoredSpan<'_>) -> bool + 'a;

/// A [`Name`] with the numbers of its texts.
#[derive(Clone, Copy)]
struct Numbered {
    text: usize,
    target: Target,
    unanswered: Option<usize>,
}

/// The names of spans, found once for each class.
struct Numbering<'a> {
    names: Names<'a>,
    classes: &'a Classes,
    texts: IndexSet<Rc<str>, RandomState>,
    handlers: Vec<Option<usize>>,
    /// By the number of a handler: [`Names::paths_in_file`].
    paths_in_file: HashMap<usize, Vec<&'a str>>,
    /// By class: [`Names::replaced_name`].
    replaced: HashMap<usize, Option<usize>>,
    /// By the classes of a call and of the visit that answered it.
    calls: HashMap<(usize, Option<usize>), Numbered>,
}

impl Numbering<'_> {
    fn of_handler(&mut self, visit: StoredSpan<'_>) -> usize {
        // The visits of one class may have had different paths.
        if self.names.earlier_route(visit).is_some() {
            return self.texts.insert_full(self.names.of_handler(visit).text).0;
        }
        let known = &mut self.handlers[self.classes.of(visit)];
        let handler = *known.get_or_insert_with(|| self.texts.insert_full(self.names.of_handler(visit).text).0);

        // A file from before the spans were named after their route still has its paths.
        let paths = self.paths_in_file.entry(handler).or_insert_with(|| self.names.paths_in_file(&self.texts[handler]));
        let path = if paths.is_empty() { None } else { self.names.requested(visit, paths) };
        path.map_or(handler, |name| self.texts.insert_full(name.into()).0)
    }

    fn of_path(&mut self, visit: StoredSpan<'_>) -> Option<usize> {
        let number = || Some(self.texts.insert_full(self.names.replaced_name(visit)?.into()).0);
        *self.replaced.entry(self.classes.of(visit)).or_insert_with(number)
    }

    fn of_call(&mut self, call: StoredSpan<'_>, calls: &Family) -> Numbered {
        let mut children = calls.children_of(call);
        let answer = children.next();
        let key = (children.next().is_none() && answer.is_none_or(is_served))
            .then(|| (self.classes.of(call), answer.map(|visit| self.classes.of(visit))));
        if let Some(known) = key.and_then(|key| self.calls.get(&key)) {
            return *known;
        }

        let Name { text, target, unanswered } = self.names.of_call(call);
        let unanswered = unanswered.map(|text| self.texts.insert_full(text).0);
        let name = Numbered { text: self.texts.insert_full(text).0, target, unanswered };
        self.calls.extend(key.map(|key| (key, name)));
        name
    }
}

/// What a visit shows about one of its calls.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Observation {
    Made { times: usize, target: Target, unanswered: Option<usize> },
    Failed { is_ignored: bool },
    InFailure,
    Before(usize),
    Parallel(usize),
    Position(u64),
}

/// The visits of a handler.
struct Counted<'a> {
    /// Without its calls.
    handler: Handler,
    /// By the name of a call: the numbers of visits.
    observations: IndexMap<(usize, Observation), u64, RandomState>,
    /// By the name of a call: `file:line`.
    codes: HashMap<usize, Option<String>>,
    example: StoredSpan<'a>,
    last_trace: Option<usize>,
}

/// A call of a visit.
struct Made<'a> {
    span: StoredSpan<'a>,
    name: Numbered,
    /// The position of the first call with that name.
    first: usize,
}

impl Structure {
    /// Counts all traces of a store. O(n log n).
    pub fn new(store: &SpanStore, family: &Family) -> Self {
        Self::spelled(store, family, Spelling::Present, None)
    }

    pub(super) fn spelled(
        store: &SpanStore,
        family: &Family,
        spelling: Spelling,
        vocabulary: Option<Vocabulary<'_>>,
    ) -> Self {
        let names = || Names::new(store, family, spelling).with_vocabulary(vocabulary);
        let mut statements = StatementSpans::new(store, family);
        let mut has_doubles = false;
        let once = Self::count(store, family, names(), &mut |span| {
            statements.outer_sibling(span).inspect(|_| has_doubles = true).is_some()
        });
        Self { doubled: has_doubles.then(|| Self::count(store, family, names(), &mut |_| false).handlers), ..once }
    }

    fn count<'a>(store: &'a SpanStore, family: &'a Family, names: Names<'a>, is_double: &mut IsDouble<'_>) -> Self {
        let calls = family.reduced(store);
        let failures = Failures::new(store);
        let clocks = Resolutions::new(store);
        let classes = family.table(store).classes();
        let has_succeeded = classes.decide(store, |span| !calls.has_failed(span) && !failures.is_client_error(span));
        let mut numbering = Numbering {
            names,
            classes,
            texts: IndexSet::default(),
            handlers: vec![None; classes.count()],
            paths_in_file: HashMap::default(),
            replaced: HashMap::default(),
            calls: HashMap::default(),
        };
        let mut structure = Self { names_tests: store.key(TestRuns::NAME_KEY).is_some(), ..Self::default() };
        let tests = TestNames::new(store, family);
        let places = CodePlaces::new(store);

        let is_incomplete = incomplete_traces(store, family);
        let is_idle = family.idle_polls(store);
        let mut handlers: IndexMap<(usize, bool), Counted<'_>, RandomState> = IndexMap::default();
        let mut listing = Listing::default();
        let spans = calls.by_trace().items().iter().map(|span| store.span(*span as usize));
        for span in spans.filter(|span| !is_idle[span.trace()]) {
            let names = &mut numbering.names;
            let is_incomplete = is_incomplete[span.trace()];
            if names.is_call(span) {
                let is_detached = span.parent() == 0 && !is_incomplete;
                structure.detached.extend(is_detached.then(|| names.of_call(span).text.to_string()));
            } else if is_visit(span, calls) && span.is_timed() && !family.account(store).is_interrupted(span) {
                let made = listing.calls_of(span, family, &mut numbering, is_double);
                let counted =
                    handlers.entry((numbering.of_handler(span), is_incomplete)).or_insert_with(|| Counted::new(span));
                counted.add_visit(span, made, has_succeeded[span], calls);
                if has_succeeded[span] {
                    counted.add_calls(span, made, &clocks);
                    if let Some(path) = numbering.of_path(span) {
                        counted.add_path(path, made, &numbering.texts);
                    }
                    if let Some(test) = tests.of(span) {
                        counted.add_origin(test, made, &places);
                    }
                }
            }
        }

        for ((name, is_incomplete), counted) in handlers {
            let all = if is_incomplete { &mut structure.incomplete } else { &mut structure.handlers };
            all.insert(numbering.texts[name].to_string(), counted.named(&numbering.texts));
        }
        structure
    }
}

fn is_visit(span: StoredSpan<'_>, calls: &Family) -> bool {
    is_served(span)
        || calls.upwards(span).nth(1).map_or(span.parent() == 0, |parent| parent.process_id() != span.process_id())
}

/// The calls of a visit, in memory that the next one uses again.
#[derive(Default)]
struct Listing<'a> {
    made: Vec<Made<'a>>,
    unvisited: Vec<StoredSpan<'a>>,
    /// By the number of a name: the position of the first call with it.
    firsts: Vec<Option<usize>>,
}

impl<'a> Listing<'a> {
    /// Lists them by name, in the order in which each is first made. Of several attempts, only the last one counts.
    fn calls_of(
        &mut self,
        visit: StoredSpan<'a>,
        family: &Family,
        numbering: &mut Numbering<'_>,
        is_double: &mut IsDouble<'_>,
    ) -> &[Made<'a>] {
        let Self { made, unvisited, firsts } = self;
        let calls = family.reduced(visit.store());
        let account = family.account(visit.store());

        made.clear();
        unvisited.extend(calls.children_of(visit));
        while let Some(span) = unvisited.pop() {
            if span.kind() == SpanKind::Consumer || is_leaked(visit, span) || account.is_idle(span) {
                continue;
            }
            if !numbering.names.is_call(span) && !is_visit(span, calls) {
                // Whether background work outlasts its visit is a matter of timing.
                unvisited.extend(calls.children_of(span));
            } else if account.retried_at(span).is_none() && !is_double(span) {
                made.push(Made { span, name: numbering.of_call(span, calls), first: 0 });
            }
        }

        if made.len() > 1 {
            made.sort_by_key(|call| (call.span.start(), call.span.end()));
            firsts.resize(numbering.texts.len(), None);
            for (at, call) in made.iter_mut().enumerate() {
                call.first = *firsts[call.name.text].get_or_insert(at);
            }
            made.iter().for_each(|call| firsts[call.name.text] = None);
            made.sort_by_key(|call| call.first);
        }
        made
    }
}

fn have_one_name(one: &Made<'_>, other: &Made<'_>) -> bool {
    one.first == other.first
}

/// Whether a call overlaps with one that starts no earlier; nothing if their times do not tell.
fn overlaps(
    visit: StoredSpan<'_>,
    first: StoredSpan<'_>,
    second: StoredSpan<'_>,
    clocks: &Resolutions,
) -> Option<bool> {
    if first.process_id() != second.process_id() || !first.is_timed() || !second.is_timed() {
        return None;
    }
    if !precedes(visit.duration(), (first.start(), first.end()), second.start().saturating_add(clocks.lateness(second)))
    {
        return Some(true);
    }
    (first.start() < second.start()).then_some(false)
}

impl<'a> Counted<'a> {
    fn new(example: StoredSpan<'a>) -> Self {
        Self {
            handler: Handler::default(),
            observations: IndexMap::default(),
            codes: HashMap::default(),
            example,
            last_trace: None,
        }
    }

    fn observe(&mut self, call: usize, observation: Observation) {
        // Nearly all are known, and `get_mut` is much faster than `entry`.
        match self.observations.get_mut(&(call, observation)) {
            Some(visits) => *visits += 1,
            None => _ = self.observations.insert((call, observation), 1),
        }
    }

    /// The visits of a trace come one after the other.
    fn add_visit(&mut self, visit: StoredSpan<'a>, made: &[Made<'_>], has_succeeded: bool, calls: &Family) {
        self.handler.visits += u64::from(has_succeeded);
        self.handler.failures += u64::from(!has_succeeded);
        self.handler.roots += u64::from(visit.parent() == 0);
        self.handler.traces += u64::from(self.last_trace.replace(visit.trace()) != Some(visit.trace()));
        self.example = std::cmp::min_by_key(self.example, visit, |span| (span.trace_id(), span.id()));

        for repeated in made.chunk_by(have_one_name) {
            if !has_succeeded {
                self.observe(repeated[0].name.text, Observation::InFailure);
            }
            if repeated.iter().any(|call| calls.has_failed(call.span)) {
                self.observe(repeated[0].name.text, Observation::Failed { is_ignored: has_succeeded });
            }
        }
    }

    /// The greatest names are kept, so that they do not depend on the order of the traces.
    fn add_origin(&mut self, test: String, made: &[Made<'_>], places: &CodePlaces) {
        self.handler.test = self.handler.test.take().max(Some(test));
        for repeated in made.chunk_by(have_one_name) {
            let code = self.codes.entry(repeated[0].name.text).or_default();
            *code = code.take().max(places.first(repeated.iter().rev().map(|call| call.span)));
        }
    }

    fn add_calls(&mut self, visit: StoredSpan<'_>, made: &[Made<'_>], clocks: &Resolutions) {
        let has_distant_calls = made.chunk_by(have_one_name).count() > MAX_ORDERED_CALLS + 1;
        let mut rest = made;
        for (position, repeated) in (0..).zip(made.chunk_by(have_one_name)) {
            let Numbered { text, target, unanswered } = repeated[0].name;
            self.observe(text, Observation::Made { times: repeated.len(), target, unanswered });

            let span = repeated[0].span;
            if has_distant_calls && span.is_timed() && span.process_id() == visit.process_id() {
                self.observe(text, Observation::Position(position));
            }

            let pairs = repeated.windows(2).filter_map(|pair| overlaps(visit, pair[0].span, pair[1].span, clocks));
            self.add_order(text, text, pairs.max());
            rest = &rest[repeated.len()..];
            for later in rest.chunk_by(have_one_name).take(MAX_ORDERED_CALLS) {
                self.add_order(text, later[0].name.text, overlaps(visit, repeated[0].span, later[0].span, clocks));
            }
        }
    }

    fn add_order(&mut self, first: usize, second: usize, overlaps: Option<bool>) {
        match overlaps {
            Some(false) => self.observe(first, Observation::Before(second)),
            Some(true) => {
                self.observe(first, Observation::Parallel(second));
                if first != second {
                    self.observe(second, Observation::Parallel(first));
                }
            }
            None => {}
        }
    }

    fn add_path(&mut self, path: usize, made: &[Made<'_>], texts: &IndexSet<Rc<str>, RandomState>) {
        let path = self.handler.paths.entry(texts[path].to_string()).or_default();
        path.visits += 1;
        for call in made.iter().map(|call| &*texts[call.name.text]) {
            if !path.calls.contains(call) {
                path.calls.insert(call.to_owned());
            }
        }
    }

    fn named(self, texts: &IndexSet<Rc<str>, RandomState>) -> Handler {
        let mut handler = Handler { example: span_ref(self.example.store(), self.example.index()), ..self.handler };
        for ((call, observation), visits) in self.observations {
            let counts = handler.calls.entry(texts[call].to_string()).or_default();
            match observation {
                Observation::Made { times, target, unanswered } => {
                    *counts.times.entry(times as u64).or_default() += visits;
                    counts.code = self.codes.get(&call).cloned().flatten();
                    counts.target = counts.target.max(target);
                    counts.unanswered_names.extend(unanswered.map(|name| texts[name].to_string()));
                }
                Observation::Failed { is_ignored } => {
                    counts.failed += visits;
                    counts.ignored += if is_ignored { visits } else { 0 };
                }
                Observation::InFailure => counts.in_failures += visits,
                Observation::Position(position) => _ = counts.positions.insert(position, visits),
                Observation::Before(other) => _ = counts.before.insert(texts[other].to_string(), visits),
                Observation::Parallel(other) => _ = counts.parallel.insert(texts[other].to_string(), visits),
            }
        }
        handler
    }
}
