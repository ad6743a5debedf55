//! The verdict on all keys of a rule. Spans that are not recorded, or have no key, may mend a lack or break a pass.

use super::decide::{KeySpans, Trouble, is_worse};
use super::packed::{KeySightings, Sighting};
use super::rule::{Demand, KeyedRule};
use super::sightings::{Side, Sightings};
use super::timeline::KeyTimeline;
use crate::subject::Evaluation;
use causet_report::outcome::Answer;
use causet_report::units::{counted, show_duration, show_limit};
use causet_traces::conditions::syntax::SyntaxError;
use std::collections::BTreeMap;

/// What is known about the traces as a whole.
#[derive(Clone, Copy)]
pub(crate) struct Recording<'a> {
    /// Why whole traces may be absent, if they may.
    pub lack: Option<&'a str>,
    /// The number of missing spans; `None` if incomplete traces are accepted as they are.
    pub missing: Option<usize>,
    /// Whether strays may belong to other requests.
    pub counts_strays: bool,
    /// Why the request of some job is not known, if so.
    pub doubt_about_jobs: Option<&'a str>,
    /// What a report shows for a private value.
    pub stand_in: &'a dyn Fn(&str) -> String,
    /// Whether the values of an attribute are private.
    pub is_private: &'a dyn Fn(&str) -> bool,
}

/// The unpacked spans of one key.
struct KeyCase {
    key: Vec<String>,
    subjects: Vec<Sighting>,
    partners: Vec<Sighting>,
}

impl KeyCase {
    fn spans<'a>(&'a self, frame: &KeySpans<'a>) -> KeySpans<'a> {
        KeySpans { subjects: &self.subjects, partners: &self.partners, ..*frame }
    }
}

/// `pass` is the answer with which the whole expectation holds.
pub(crate) fn judged(
    rule: &KeyedRule<'_>,
    seen: &Sightings,
    recording: Recording<'_>,
    pass: Answer,
) -> Result<Evaluation, SyntaxError> {
    // Under `not`, a misspelled name would pass.
    if let Some(error) = seen.absent_name.clone().filter(|_| pass == Answer::Violated) {
        return Err(error);
    }

    let clocks = seen.clocks.order(rule.clock_uncertainty);
    let lags = &seen.lags.lags(&seen.clocks);
    let lead_in_end_ns = seen.lead_in_end_ns();
    let mut counts: BTreeMap<Trouble, usize> = BTreeMap::new();
    let has_stray_partners = recording.counts_strays && seen.partners.in_strays > 0;
    let frame = KeySpans {
        subjects: &[],
        partners: &[],
        clocks: &clocks,
        lags,
        last: seen.last,
        lead_in_end_ns,
        has_stray_partners,
    };
    let mut cases = seen.subjects.by_key.each_key().map(|KeySightings { key, spans }| KeyCase {
        partners: seen.partners.by_key.of_key(&key),
        subjects: spans,
        key,
    });

    // A breach borrows the spans of its key, so each round keeps one key and looks for a worse one.
    let mut worst: Option<KeyCase> = None;
    loop {
        let known = worst.as_ref().and_then(|case| case.spans(&frame).decide(rule.demand));
        let worse = cases.find(|case| {
            let Some(breach) = case.spans(&frame).decide(rule.demand) else { return false };
            *counts.entry(breach.trouble).or_default() += 1;
            known.as_ref().is_none_or(|known| is_worse(&breach, known))
        });
        let Some(worse) = worse else { break };
        worst = Some(worse);
    }
    let Some(example) = worst else { return Ok(without_breach(rule, seen, recording)) };
    let spans = example.spans(&frame);
    let breach = spans.decide(rule.demand).expect("the key was kept for its breach");

    let keys = counted(seen.subjects.by_key.key_count() as u64, rule.unit());
    let troubles =
        counts.iter().rev().map(|(trouble, count)| format!("for {count} of {keys}, {}", describe(rule, *trouble)));
    let mut parts: Vec<String> = troubles.collect();
    parts.extend(seen.absent_name.iter().map(|(_, message)| message.clone()));

    let trouble = breach.trouble;
    let excuse = unplaced(rule, &seen.partners)
        .or_else(|| recording.gap(counts[&trouble]))
        .filter(|_| trouble != Trouble::Conflict);
    let answer = if trouble >= Trouble::Lacking && excuse.is_none() { Answer::Violated } else { Answer::Unknown };
    parts.extend(excuse.map(|excuse| format!("but {excuse}")));
    if trouble == Trouble::Unassigned {
        parts.extend(recording.doubt_about_jobs.map(str::to_owned));
    }

    let lag = |partner: &Sighting| lags.behind(partner.moments.start.clock, breach.span.moments.start.clock);
    if let Some(partner) = example.partners.iter().max_by_key(|partner| lag(partner)).filter(|of| lag(of) > 0) {
        let (service, behind) = (&partner.service, show_duration(lag(partner)));
        parts.push(format!("this allows for the clock of {service}, which is at least {behind} behind"));
    }

    let timeline = KeyTimeline::new(&spans, breach);
    let uses_times = !matches!(rule.demand, Demand::Unique);
    if answer == Answer::Violated && uses_times && timeline.has_several_clocks() && rule.clock_uncertainty.is_none() {
        parts.push("if the clocks of these processes may differ, set `clock_uncertainty`".to_owned());
    }

    let number = if let Demand::Increasing { field } = rule.demand { Some(field) } else { None };
    let mut names = rule.by.iter().chain(&number).flat_map(|names| names.split('|')).map(str::trim);
    let is_private = seen.has_columns || names.any(recording.is_private);
    let show: &dyn Fn(&str) -> String = if is_private { recording.stand_in } else { &str::to_owned };
    let key: Vec<String> =
        rule.by.iter().zip(&example.key).map(|(name, value)| format!("{name} = {}", show(value))).collect();
    let first = if rule.by.is_empty() { format!("trace {}", example.key.concat()) } else { key.join(", ") };
    parts.push(format!("the first is {first}"));
    let offenders = counts.range(Trouble::Lacking..).map(|(_, count)| count).sum();
    Ok(Evaluation {
        timeline: timeline.draw(show),
        offenders,
        ..Evaluation::new(answer, parts.join("; "), timeline.spans())
    })
}

fn without_breach(rule: &KeyedRule<'_>, seen: &Sightings, recording: Recording<'_>) -> Evaluation {
    let (answer, detail) = match seen.subjects.by_key.key_count() {
        0 if rule.by.is_empty() => (Answer::Empty, format!("there is no {}", rule.subject_name())),
        0 => (Answer::Empty, format!("no {} has a key", rule.subject_name())),
        keys => (Answer::Holds, format!("it holds for {keys} of {}", counted(keys as u64, rule.unit()))),
    };

    // A further partner only matters if it can be one too many.
    let counts_partners = matches!(rule.demand, Demand::LeadsTo { times: Some(_), .. });
    let side = if counts_partners && seen.subjects.unplaced.found == 0 { &seen.partners } else { &seen.subjects };
    match unplaced(rule, side).or_else(|| recording.gap(1).filter(|_| recording.missing.is_some())) {
        Some(doubt) => {
            Evaluation::new(Answer::Unknown, format!("{detail}; but {doubt}"), side.unplaced.examples.spans())
        }
        None => Evaluation::new(answer, detail, Vec::new()),
    }
}

impl Recording<'_> {
    /// Why this many spans may be absent from the traces, if they may.
    fn gap(&self, spans: usize) -> Option<String> {
        match self.missing {
            _ if self.lack.is_some() => self.lack.map(str::to_owned),
            Some(missing) if missing >= spans => Some(format!("the traces lack {}", counted(missing as u64, "span"))),
            _ => None,
        }
    }
}

fn unplaced(rule: &KeyedRule<'_>, side: &Side) -> Option<String> {
    let spans = counted(Some(side.unplaced.found).filter(|spans| *spans > 0)? as u64, "span");
    if rule.by.is_empty() {
        return Some(format!("a time, a commit or other data is missing in {spans}; narrow the condition"));
    }
    let number =
        if let Demand::Increasing { field } = rule.demand { format!(", a number in `{field}`") } else { String::new() };
    Some(format!(
        "the key `{}`{number}, a commit or other data is missing in {spans}; narrow the condition, or record it (for a column: the parameters of statements)",
        rule.by.join("`, `")
    ))
}

fn describe(rule: &KeyedRule<'_>, trouble: Trouble) -> String {
    let subject = rule.subject_name();
    let partner = rule.partner_name();
    match (trouble, rule.demand) {
        (Trouble::Unordered, _) => "the clocks can't tell the order".to_owned(),
        (Trouble::Unassigned, _) => "it depends on which spans belong together".to_owned(),
        (Trouble::Early, _) => format!("a {subject} has no {partner}, which may have run before the recording began"),
        (Trouble::Pending, Demand::LeadsTo { within_ns: None, .. }) => {
            format!("a {partner} may still follow; set a deadline with `within`")
        }
        (Trouble::Pending, _) => "the recording ends before the deadline".to_owned(),
        (_, Demand::LeadsTo { within_ns, times }) => {
            let amount = match times {
                Some(times) if trouble == Trouble::Conflict => format!("more than {times}"),
                Some(times @ 2..) => format!("fewer than {times}"),
                _ => "no".to_owned(),
            };
            let deadline = within_ns.map(|nanos| format!(" within {}", show_limit(nanos))).unwrap_or_default();
            format!("a {subject} leads to {amount} {partner}{deadline}")
        }
        (_, Demand::Before) => format!("a {subject} has no {partner} before it"),
        (_, Demand::Unique) => format!("there is more than one {subject}"),
        (_, Demand::Exclusive) => format!("a {subject} overlaps another"),
        (_, Demand::Increasing { field }) => format!("`{field}` decreases"),
    }
}
