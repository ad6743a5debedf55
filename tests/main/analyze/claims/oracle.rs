//! Reads the claims in the sentence of a cause, and checks each against the spans.
//!
//! The report only says where to look: at the spans that are like its first example. All numbers are computed here. They may differ
//! from the report's by a factor, since that draws one call of each request and has finer rules for who waits for whom.

use super::spans::{Span, Spans, quantile};
use causet_report::outcome::{Comparison, RootCause};
use std::ops::Range;

/// Fewer spans neither confirm nor refute anything about a period.
const MIN_SPANS: usize = 10;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Claim {
    Rose,
    Fell,
    Since,
    Over,
    Rate,
    Differs,
}

#[derive(Debug)]
pub struct Judgment {
    pub claim: Claim,
    pub holds: bool,
    /// What was computed.
    pub numbers: String,
}

/// A cause with the spans that it is about.
pub struct Hearing<'a> {
    pub cause: &'a RootCause,
    pub compared: &'a Comparison,
    pub input: &'a Spans,
    /// Or the traces that a selection leaves.
    pub reference: Option<&'a Spans>,
}

/// What was measured of a span: milliseconds, or 1 if it is affected and 0 if not.
#[derive(Clone, Copy)]
struct Sample {
    start_ns: u64,
    value: f64,
}

/// The two durations of a sentence, in milliseconds.
struct Durations {
    claim: Claim,
    normal: f64,
    slow: f64,
    /// Nothing for the mean.
    quantile: Option<f64>,
}

/// The number at the start of a text, in milliseconds if it is a duration.
fn number(text: &str) -> Option<f64> {
    let mut words = text.split([' ', ';']);
    let value: f64 = words.next()?.replace(',', "").parse().ok()?;
    let units = [("ns", 1e-6), ("µs", 1e-3), ("s", 1e3), ("min", 6e4)];
    let unit = words.next().unwrap_or_default().trim_end_matches(',');
    Some(value * units.iter().find(|(name, _)| *name == unit).map_or(1.0, |(_, ms)| *ms))
}

/// The number and the word at the end of a text.
fn last_number(text: &str) -> Option<f64> {
    number(&text[text.rmatch_indices(' ').nth(1)?.0 + 1..])
}

fn durations(sentence: &str) -> Option<Durations> {
    let from_to = |verb: &str| {
        let (from, to) = sentence.split_once(verb)?.1.split_once(" to ")?;
        Some((number(from)?, number(to)?, to))
    };
    let (claim, normal, slow, rest) = if let Some((from, to, rest)) = from_to("rose from ") {
        (Claim::Rose, from, to, rest)
    } else if let Some((from, to, rest)) = from_to("fell from ") {
        (Claim::Fell, to, from, rest)
    } else {
        let (slow, rest) = sentence.split_once(" in the selection, ")?;
        let rest = rest.trim_start_matches(|letter: char| !letter.is_ascii_digit());
        (Claim::Differs, number(rest)?, last_number(slow)?, rest)
    };

    let statistic = rest.split_once('(')?.1;
    let quantile = if statistic.starts_with("median") { Some(50) } else { statistic[..2].parse().ok() };
    Some(Durations { claim, normal, slow, quantile: quantile.map(|percent: u32| f64::from(percent) / 100.0) })
}

fn values(samples: &[Sample]) -> impl Iterator<Item = f64> {
    samples.iter().map(|sample| sample.value)
}

fn during(samples: &[Sample], period: &Range<u64>) -> Vec<Sample> {
    samples.iter().filter(|sample| period.contains(&sample.start_ns)).copied().collect()
}

fn share_above(samples: &[Sample], limit: f64) -> f64 {
    values(samples).filter(|value| *value > limit).count() as f64 / samples.len() as f64
}

/// Whether the second group has more values above a limit than the first, by two standard errors.
fn has_more_above(first: &[Sample], second: &[Sample], limit: f64) -> bool {
    let pooled = share_above(&[first, second].concat(), limit);
    let error = (pooled * (1.0 - pooled) * (1.0 / first.len() as f64 + 1.0 / second.len() as f64)).sqrt();
    share_above(second, limit) - share_above(first, limit) > 2.0 * error
}

/// Half a millisecond is below what recordings resolve.
fn is_about(stated: f64, computed: f64, factor: f64) -> bool {
    (1.0 / factor..=factor).contains(&((stated + 0.5) / (computed + 0.5)))
}

impl Durations {
    fn statistic(&self, samples: &[Sample]) -> f64 {
        self.quantile.map_or(values(samples).sum::<f64>() / samples.len() as f64, |q| quantile(values(samples), q))
    }

    /// Whether a stated duration is about that of some spans. Between two modes, a quantile jumps with the sample.
    fn fits(&self, stated: f64, samples: &[Sample]) -> bool {
        let [low, high] = [-0.15, 0.15].map(|margin| match self.quantile {
            Some(q) => quantile(values(samples), (q + margin).min(1.0)),
            None => self.statistic(samples),
        });
        !samples.is_empty() && is_about(stated, stated.max(low).min(high), 1.5)
    }

    fn limit(&self) -> f64 {
        (self.normal * self.slow).sqrt()
    }
}

impl Hearing<'_> {
    pub fn judge(&self) -> Vec<Judgment> {
        let example = self.cause.exemplars.first().and_then(|example| self.input.get(&example.span_id));
        let Some(example) = example else { return Vec::new() };

        let sentence = self.cause.reason.split("; also, ").next().unwrap().split("; in another").next().unwrap();
        let stated = durations(sentence);
        let samples = self.samples(self.input, example, true);
        let lasted = self.cause.evidence.iter().find(|number| number.name == "lasted");
        let onset_ns = self.cause.onset_ns.unwrap_or(0);
        let period = onset_ns..lasted.map_or(u64::MAX, |lasted| onset_ns + (lasted.value * 1e9) as u64);
        let [before, inside, after] =
            [0..onset_ns, period.clone(), period.end..u64::MAX].map(|part| during(&samples, &part));

        let suspect = self.compared.suspect.start_ns..self.compared.suspect.end_ns + 1;
        let normal = match self.reference {
            Some(reference) => self.samples(reference, example, false),
            None if self.cause.onset_ns.is_none() => during(&samples, &(0..suspect.start)),
            None => [&before[..], &after[..]].concat(),
        };
        let limit = stated.as_ref().map_or_else(
            || (quantile(values(&normal), 0.5) * quantile(values(&inside), 0.9)).sqrt().max(0.5),
            Durations::limit,
        );
        let limit = if self.is_of_time() { limit } else { 0.5 };

        let mut judgments = Vec::new();
        if let Some(stated) = &stated {
            judgments.push(difference(stated, &normal, &inside));
        }
        if self.cause.onset_ns.is_some() {
            judgments.push(onset(&before, &inside, limit));
        }
        if lasted.is_some() {
            judgments.push(end(&normal, &inside, &after, limit));
        }
        if let Some((now, usual)) = sentence.split_once(" calls per second instead of ") {
            let stated = [number(usual), now.rsplit(' ').next().and_then(number)].map(Option::unwrap);
            judgments.push(self.rates(stated, example, &period));
        }
        judgments
    }

    fn has_evidence(&self, name: &str) -> bool {
        self.cause.evidence.iter().any(|number| number.name == name)
    }

    fn is_of_time(&self) -> bool {
        self.has_evidence("request-time")
    }

    /// What the cause is about, of each span that is like its example.
    fn samples(&self, spans: &Spans, example: &Span, is_of_instance: bool) -> Vec<Sample> {
        let work = |spans: &Spans, span: &Span| match spans.callee(span).filter(|_| self.is_of_time()) {
            Some(callee) => [callee.service.clone(), callee.name.clone(), callee.target.clone()],
            None => [span.service.clone(), span.name.clone(), span.target.clone()],
        };
        let wanted = work(self.input, example);
        let is_there = |span: &Span| {
            let ends = [Some(span), spans.callee(span)];
            let mut instances = ends.into_iter().flatten().filter(|end| end.service == self.cause.service).peekable();
            let named = self.cause.instance.as_ref().filter(|_| is_of_instance && instances.peek().is_some());
            named.is_none_or(|names| instances.any(|end| names.contains(&end.instance)))
        };

        let measure = |span: &Span| match () {
            () if self.has_evidence("failed") => {
                let is_overlong = self.cause.reason.contains("time out") && span.ms() > example.ms() / 2.0;
                Some(f64::from(span.has_failed || is_overlong))
            }
            () if !self.is_of_time() => Some(f64::from(spans.calls(span).len() <= self.input.calls(example).len())),
            () if self.has_evidence("duration-median") => Some(span.ms()),
            () if span.has_failed => None,
            () if self.cause.reason.contains("the wait of") => spans.wait_ms(span),
            () => Some(spans.own_ms(span)),
        };
        let alike = spans.all.iter().filter(|span| span.service == example.service && span.kind == example.kind);
        let alike = alike.filter(|span| work(spans, span) == wanted && is_there(span));
        // Ports differ between recordings, but tell apart the callees of calls that got no response.
        let alike = alike.filter(|span| self.is_of_time() || span.port == example.port);
        alike.filter_map(|span| Some(Sample { start_ns: span.start_ns, value: measure(span)? })).collect()
    }

    fn rates(&self, stated: [f64; 2], example: &Span, period: &Range<u64>) -> Judgment {
        // A party is named before any shift of the blame.
        let arrivals = |spans: &Spans| spans.arrivals(&self.cause.service, example);
        let (now, others): (Vec<u64>, Vec<u64>) =
            arrivals(self.input).iter().partition(|start| period.contains(*start));
        let (earlier, later): (Vec<u64>, Vec<u64>) = others.iter().partition(|start| **start < period.start);
        let usual = self.reference.map_or(if earlier.len() >= later.len() { earlier } else { later }, arrivals);

        let computed = [usual, now].map(|starts| match starts[..] {
            [first, .., last] => (starts.len() - 1) as f64 * 1e9 / (last - first) as f64,
            _ => f64::NAN,
        });
        let holds = stated.iter().zip(computed).all(|(stated, computed)| is_about(*stated, computed, 1.33));
        Judgment { claim: Claim::Rate, holds, numbers: format!("{computed:.1?} calls per second") }
    }
}

/// The slow spans are more frequent than normally, and both numbers are about those of the spans. In a fault that recurs, the second
/// is that of its slow stretches.
fn difference(stated: &Durations, normal: &[Sample], inside: &[Sample]) -> Judgment {
    let slow: Vec<Sample> = inside.iter().filter(|sample| sample.value > stated.limit()).copied().collect();
    let computed = [normal, inside, &slow].map(|samples| stated.statistic(samples));
    let may_recur = stated.claim != Claim::Differs;

    let is_negligible = (stated.normal - computed[0]).abs() < stated.slow / 100.0;
    let are_few = normal.len().min(inside.len()) <= MIN_SPANS;
    let holds = (has_more_above(normal, inside, stated.limit()) || are_few && computed[1] > computed[0])
        && (stated.fits(stated.normal, normal) || is_negligible)
        && (stated.fits(stated.slow, inside) || may_recur && stated.fits(stated.slow, &slow));
    let numbers = format!("{computed:.2?} ms in {:?} spans", [normal.len(), inside.len(), slow.len()]);
    Judgment { claim: stated.claim, holds, numbers }
}

/// Spans are affected from then on, and more often than before.
fn onset(before: &[Sample], inside: &[Sample], limit: f64) -> Judgment {
    let shares = [before, inside].map(|samples| share_above(samples, limit));
    let holds =
        shares[1] > 0.0 && (before.len() < MIN_SPANS || shares[0] == 0.0 || has_more_above(before, inside, limit));
    Judgment { claim: Claim::Since, holds, numbers: format!("{shares:.2?} of {:?}", [before.len(), inside.len()]) }
}

/// Fewer spans are affected afterwards, and the slowest of them are closer to the normal ones than to those of the incident.
fn end(normal: &[Sample], inside: &[Sample], after: &[Sample], limit: f64) -> Judgment {
    let [usual, slow, late] = [normal, inside, &after[after.len() / 2..]].map(|part| quantile(values(part), 0.9));
    let holds = has_more_above(after, inside, limit)
        && (late <= f64::midpoint(usual, slow) || late == 0.0 || is_about(usual, late, 1.25));
    let numbers = format!("90th percentiles {:.2?}, {} spans after it", [usual, slow, late], after.len());
    Judgment { claim: Claim::Over, holds, numbers }
}
