//! `[[suppress]]`: accepted problems, each with a reason and optionally an expiry date. A suppression that has expired or
//! matches nothing causes a warning.

use crate::config::{Loaded, Suppress};
use causet_checkers::explain::AnomalyName;
use causet_checkers::properties;
use causet_checkers::suggest;
use causet_report::outcome::{
    AnomalyIds, Excuse, ExcuseKind, Expectation, ExpectationKind, InputError, PairOutcome, Problem, RaceKind, Report,
    Source, SpanRef, Warning,
};
use causet_traces::store::repair::RoutedName;
use globset::{GlobBuilder, GlobMatcher};
use jiff::civil::Date;
use std::collections::{BTreeMap, BTreeSet};
use toml::Value;

/// The ids of anomalies, by the fingerprint of their violation.
type Anomalies = BTreeMap<String, BTreeSet<AnomalyIds>>;

/// A valid suppression.
#[derive(Clone)]
pub struct Suppression {
    rule: String,
    service: Option<GlobMatcher>,
    operation: Option<GlobMatcher>,
    input: Option<GlobMatcher>,
    object: Option<GlobMatcher>,
    anomalies: Vec<String>,
    reason: String,
    until: Option<Date>,
    /// `line 3, column 1`.
    position: String,
}

/// Validates the suppressions of a configuration. `rules` are the ids of all detectors and properties, and the names of
/// all expectations.
pub fn suppressions(loaded: &Loaded, rules: &[&str]) -> Result<Vec<Suppression>, Vec<InputError>> {
    let (mut good, mut errors) = (Vec::new(), Vec::new());
    for each in &loaded.config.suppressions {
        match suppression(loaded, each, rules) {
            Ok(suppression) => good.push(suppression),
            Err(error) => errors.push(error),
        }
    }
    if errors.is_empty() { Ok(good) } else { Err(errors) }
}

fn suppression(loaded: &Loaded, each: &Suppress, rules: &[&str]) -> Result<Suppression, InputError> {
    let span = each.rule.span();
    if !rules.contains(&each.rule.as_ref().as_str()) {
        let known = match AnomalyName::find(each.rule.as_ref()) {
            Some(anomaly) => format!("; {}", anomaly_advice(anomaly.id())),
            None => suggest(each.rule.as_ref(), rules.iter().copied()),
        };
        let message = format!("no detector, property or expectation `{}`{known}", each.rule.as_ref());
        return Err(loaded.error(&span, message));
    }
    if each.object.is_some() && !is_race(each.rule.as_ref()) {
        return Err(loaded.error(&span, "only a race has an `object`; use `service`, `operation` or `input`"));
    }
    for anomaly in &each.anomaly {
        let id = anomaly.as_ref();
        if properties::find(each.rule.as_ref()).is_none() {
            return Err(loaded.error(&span, "with `anomaly`, the rule must be a property, such as `linearizable`"));
        }
        if AnomalyName::find(id).is_none() {
            return Err(loaded.error(&anomaly.span(), format!("no anomaly `{id}`{}", suggest(id, AnomalyName::ids()))));
        }
    }
    if each.reason.as_ref().trim().is_empty() {
        return Err(loaded.error(&each.reason.span(), "a suppression needs a reason"));
    }
    let until = match &each.until {
        None => None,
        Some(until) => {
            let wrong = || loaded.error(&until.span(), "expected a date, such as 2030-03-31");
            let text = match until.as_ref() {
                Value::Datetime(moment) => moment.to_string(),
                Value::String(text) => text.clone(),
                _ => return Err(wrong()),
            };
            // The library would accept a date with a time and ignore the time.
            let day = (text.len() == 10).then(|| text.parse::<Date>().ok()).flatten();
            Some(day.ok_or_else(wrong)?)
        }
    };
    let glob = |text: &Option<String>| match text {
        None => Ok(None),
        Some(text) => match GlobBuilder::new(text).literal_separator(true).build() {
            Ok(glob) => Ok(Some(glob.compile_matcher())),
            Err(error) => Err(loaded.error(&span, error.to_string())),
        },
    };
    Ok(Suppression {
        rule: each.rule.as_ref().clone(),
        service: glob(&each.service)?,
        operation: glob(&each.operation)?,
        input: glob(&each.input)?,
        object: glob(&each.object)?,
        anomalies: each.anomaly.iter().map(|anomaly| anomaly.as_ref().clone()).collect(),
        reason: each.reason.as_ref().clone(),
        until,
        position: loaded.position(&span),
    })
}

fn anomaly_advice(id: &str) -> String {
    format!("to accept this anomaly in histories, set `rule` to the property, and add `anomaly = \"{id}\"`")
}

fn is_race(rule: &str) -> bool {
    RaceKind::ALL.map(RaceKind::id).contains(&rule) || PairOutcome::RACES.map(PairOutcome::id).contains(&rule)
}

fn fits(glob: &Option<GlobMatcher>, text: &str) -> bool {
    // In a route, `{slug}` and `[slug]` are not meant as alternatives.
    glob.as_ref().is_none_or(|glob| glob.is_match(text) || glob.glob().glob() == text)
}

impl Suppression {
    pub fn covers(&self, rule: &str, span: &SpanRef) -> bool {
        rule == self.rule
            && fits(&self.service, &span.service)
            && fits(&self.operation, &span.operation)
            && self.input.is_none()
    }

    /// Whether it is about a concrete path, and not about the whole route.
    pub fn singles_out(&self, RoutedName { service, recorded, routed }: RoutedName<'_>) -> bool {
        fits(&self.service, service) && fits(&self.operation, recorded) && !fits(&self.operation, routed)
    }

    /// Whether it accepts only some anomalies.
    pub fn names_anomaly(&self) -> bool {
        !self.anomalies.is_empty()
    }

    /// A list accepts no former id but `no-valid-order`.
    fn accepts(&self, anomaly: &AnomalyIds) -> bool {
        let may_be_former = |id: &str| self.anomalies.len() == 1 || id == AnomalyName::NoValidOrder.id();
        self.anomalies.iter().any(|id| if may_be_former(id) { anomaly.include(id) } else { anomaly.may_be(id) })
    }

    /// A suppression of wrong reads keeps accepting the lost updates that had their id, which its author may not want.
    fn lost_update_warning<'a>(&self, mut accepted: impl Iterator<Item = &'a AnomalyIds>) -> Option<String> {
        let is_named = |id: &str| self.anomalies.iter().any(|own| own == id);
        let (id, renamed) = accepted.find_map(|ids| {
            let former = ids.former.filter(|id| *id != AnomalyName::NoValidOrder.id())?;
            (is_named(former) && self.anomalies.len() == 1).then_some((former, ids))
        })?;
        Some(format!("the suppression of `{id}` also accepts a `{}`, which had that id up to 0.1.7", renamed.current))
    }

    /// In a search `*` matches any text, so users expect that here too.
    fn has_single_star(&self) -> bool {
        let globs = [&self.operation, &self.input].into_iter().flatten();
        globs.map(|matcher| matcher.glob().glob()).any(|glob| glob.contains('*') && !glob.contains("**"))
    }

    /// A race stands for all occurrences on its object, so a further route must not be accepted with a known one.
    fn covers_race(&self, race: &Expectation) -> bool {
        let mut requests = race.exemplars.iter();
        let objects: Vec<&str> = if race.kind == ExpectationKind::Provoked {
            race.expression.split(", ").collect()
        } else {
            vec![&race.expression]
        };
        objects.iter().all(|object| fits(&self.object, object))
            && requests
                .all(|request| fits(&self.service, &request.service) && fits(&self.operation, &request.operation))
    }

    fn matches(&self, problem: &Problem<'_>, anomalies: &Anomalies) -> bool {
        if problem.rule() != self.rule {
            return false;
        }

        let names_spans = self.service.is_some() || self.operation.is_some();
        match problem.source {
            Source::Finding(finding) => self.covers(&finding.rule, &finding.span),
            Source::Check(result) | Source::Violation(result, _) => {
                let found = anomalies.get(&problem.fingerprint());
                let has_anomaly = !self.names_anomaly() || found.into_iter().flatten().any(|ids| self.accepts(ids));
                let has_input = fits(&self.input, &result.input) || fits(&self.input, &result.known_as);
                result.is_violated_as_recorded() && has_anomaly && has_input && !names_spans
            }
            Source::Race(_) | Source::Pair(_) | Source::Expectation(_) => problem.entry.is_some_and(|entry| {
                let is_selected = if entry.is_race() { self.covers_race(entry) } else { !names_spans };
                entry.is_excusable() && is_selected && self.input.is_none()
            }),
            _ => false,
        }
    }
}

/// Suppresses problems in a report, and warns of suppressions without effect.
pub fn apply(suppressions: &[Suppression], path: &str, today: Date, report: &mut Report) {
    let anomalies = report.anomalies();
    let mut unaccepted = anomalies.clone();

    for suppression in suppressions {
        let matches: Vec<String> = report
            .problems()
            .filter(|problem| suppression.matches(problem, &anomalies))
            .map(|problem| problem.fingerprint())
            .collect();
        // Some races have the names of anomalies.
        let means_anomaly =
            matches.is_empty() && anomalies.values().flatten().any(|ids| ids.include(&suppression.rule));
        let Some(gate) = &mut report.gate else { return };
        let expired = suppression.until.filter(|until| *until < today);
        // A race does not strike in every run, and the verbs for races check nothing else.
        let checks_all = !matches!(&*report.command, "races" | "provoke");
        let is_useless = matches.is_empty() && !is_race(&suppression.rule) && checks_all;
        let message = match (expired, is_useless) {
            (Some(until), _) => {
                Some(format!("the suppression of `{}` expired on {until} and has no effect", suppression.rule))
            }
            _ if means_anomaly => Some(anomaly_advice(&suppression.rule)),
            (None, true) => {
                let hint = if suppression.has_single_star() {
                    ", or write `/**` for a whole path, since `*` stops at `/`"
                } else {
                    ""
                };
                Some(format!("the suppression of `{}` matches nothing; remove it{hint}", suppression.rule))
            }
            (None, false) => None,
        };
        if let Some(message) = message {
            gate.warnings.push(Warning { place: format!("{path}, {}", suppression.position), message });
            continue;
        }
        let accepted = matches.iter().filter_map(|key| anomalies.get(key)).flatten();
        if let Some(message) = suppression.lost_update_warning(accepted) {
            gate.warnings.push(Warning { place: format!("{path}, {}", suppression.position), message });
        }
        for key in matches {
            // A violation with several anomalies needs a suppression for each.
            if suppression.names_anomaly()
                && let Some(others) = unaccepted.get_mut(&key)
            {
                others.retain(|ids| !suppression.accepts(ids));
                if !others.is_empty() {
                    continue;
                }
            }
            gate.accept(Excuse { key, kind: ExcuseKind::Suppressed, reason: suppression.reason.clone() });
        }
    }
}
