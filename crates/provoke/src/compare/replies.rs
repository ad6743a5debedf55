//! Whether the responses of a run with the right rows are those of a serial order.
//!
//! ```text
//! one after the other            at once
//! 200 {token: x}   400           200 {token: y}   200 {token: z}     a double success
//! {ticket: 101}    {ticket: 102} {ticket: 102}    {ticket: 102}      a value of no serial order
//! {key: k}         {key: k}      {key: k}         {key: m}           the same, since only k is in the rows
//! ```

use super::response::{has_digit, tokens};
use super::{Harm, Order, Response, Role, Run, SerialRuns, Verdict, WrongResponse};
use crate::rows::TableId;
use std::collections::{BTreeMap, BTreeSet};

/// A word that this many replays have too is no piece of a random token.
pub(super) const MIN_WITNESSES: usize = 2;

/// What no serial order does, but what harms no one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Oddity {
    RefusedOnlyAtOnce {
        role: Role,
        status: u16,
    },
    /// What a refused request wrote to these tables is taken for a note of its refusal.
    RefusalNoted {
        status: u16,
        tables: BTreeSet<TableId>,
    },
    /// Replays did not repeat a wrong response.
    UnsteadyResponse,
}

/// What is compared of the values at one place.
#[derive(PartialEq, Eq)]
enum Reading<'a> {
    Exact(&'a [String]),
    /// Of values that differ in each run: how many are in the rows, and how many of those the other client gets too.
    Origin {
        stored: usize,
        shared: usize,
    },
}

#[derive(Clone, Copy)]
struct Probe<'a> {
    place: &'a str,
    is_exact: bool,
}

/// A run, with the words that it has written to rows.
struct Observed<'a> {
    run: &'a Run,
    stored: BTreeSet<String>,
}

impl<'a> Observed<'a> {
    fn of(run: &'a Run, serial: &SerialRuns) -> Self {
        let delta = serial.times.mask(&run.delta);
        let values = delta.added().flat_map(|row| row.cells()).flat_map(|(_, value)| tokens(value));
        Self { run, stored: values.map(str::to_owned).collect() }
    }

    fn read(&self, role: Role, probe: Probe<'_>) -> Reading<'a> {
        let own = values(self.run, role, probe.place);
        if probe.is_exact {
            return Reading::Exact(own);
        }

        // In `/orders/17`, only the id comes from a row.
        let stored = own.iter().filter(|value| {
            tokens(value).max_by_key(|token| (has_digit(token), token.len())).is_some_and(|id| self.stored.contains(id))
        });
        let others = values(self.run, role.other(), probe.place);
        Reading::Origin {
            stored: stored.clone().count(),
            shared: stored.filter(|value| others.binary_search(value).is_ok()).count(),
        }
    }
}

fn values<'a>(run: &'a Run, role: Role, place: &str) -> &'a [String] {
    run.responses.get(&role).and_then(|response| response.fields.get(place)).map_or(&[], Vec::as_slice)
}

/// Whether a response says something else than all of `usual`. `witnesses` are the responses in replays of its schedule.
fn is_unlike(response: &Response, usual: &[&Response], witnesses: &[&Response]) -> bool {
    let usual: Vec<&Response> = usual.iter().copied().filter(|other| other.status == response.status).collect();
    let Some(first) = usual.first() else { return true };
    if usual.iter().all(|other| other.has_text_of(first)) && first.words != response.words {
        return true;
    }

    let parts: [fn(&Response) -> &BTreeSet<String>; 2] = [|of| &of.words, |of| &of.side_words];
    parts.into_iter().any(|words| {
        let count =
            |among: &[&Response], word| among.iter().filter(|other| words(other).contains::<String>(word)).count();
        let lacks_word = words(first).difference(words(response)).any(|word| count(&usual, word) == usual.len());
        lacks_word
            || words(response).iter().any(|word| count(&usual, word) == 0 && count(witnesses, word) >= MIN_WITNESSES)
    })
}

impl SerialRuns {
    /// The responses to a request in those serial runs in which it had an effect, or in those in which it had none.
    pub(super) fn responses(&self, role: Role, with_effect: bool) -> Vec<&Response> {
        let of_runs = self.runs().flat_map(|run| {
            let own = run.responses.iter().filter(|(own, _)| **own == role || self.is_twice);
            own.filter(|(own, _)| run.effective.contains(own) == with_effect)
        });
        of_runs.map(|(_, response)| response).collect()
    }

    /// The requests whose responses are unlike those that came with an effect. A form may refuse with 200 instead of 302, GraphQL
    /// with other words, and a redirect with a cookie. A request that only reads is refused only by its status.
    pub(super) fn refused(&self, run: &Run, replays: &[Run]) -> BTreeSet<Role> {
        let refused = run.responses.iter().filter(|(role, response)| {
            let witnesses: Vec<&Response> = replays.iter().filter_map(|replay| replay.responses.get(role)).collect();
            match &self.responses(**role, true)[..] {
                [] => response.is_rejection(),
                successes => is_unlike(response, successes, &witnesses),
            }
        });
        refused.map(|(role, _)| *role).collect()
    }

    /// Whether only the words of a response, and not its status, make it a refusal.
    pub(crate) fn has_refusal_in_words(&self, run: &Run) -> bool {
        self.refused(run, &[])
            .into_iter()
            .any(|role| self.responses(role, true).iter().any(|success| success.status == run.responses[&role].status))
    }

    /// `without_effect` are the refused requests that have left nothing in the rows.
    pub(super) fn judge_responses(&self, run: &Run, without_effect: &BTreeSet<Role>) -> Verdict {
        let mut verdict = None;
        for (&role, response) in &run.responses {
            let idle = self.responses(role, false);
            let mut all = self.responses(role, true).into_iter().chain(idle.iter().copied());
            if response.is_failure() && !all.clone().any(Response::is_failure) {
                return Verdict::Harmful(Harm::Error);
            }

            let is_new = match response.is_rejection() {
                true => all.all(|serial| serial.status != response.status),
                false if without_effect.contains(&role) => is_unlike(response, &idle, &[]),
                false => continue,
            };
            let oddity = response.status.filter(|_| is_new).map(|status| Oddity::RefusedOnlyAtOnce { role, status });
            verdict = oddity.map(Verdict::Odd).or(verdict).or(Some(Verdict::Right));
        }

        if let Some(verdict) = verdict {
            return verdict;
        }

        // Neither request is refused. What a success has given its client need not show in the response.
        let is_double_success = run.responses.len() == 2 && self.serial_refusals().is_some();
        let wrong = if is_double_success { Some(WrongResponse::DoubleSuccess) } else { self.wrong_value(run) };
        wrong.map_or(Verdict::Right, |wrong| Verdict::Harmful(Harm::WrongResponse(wrong)))
    }

    /// Whether both requests of a run succeed, although each serial order refuses one.
    pub(crate) fn has_bypassed_refusal(&self, run: &Run) -> bool {
        self.serial_refusals().is_some()
            && self.refused(run, &[]).is_empty()
            && !run.responses.values().any(Response::is_rejection)
    }

    /// The refusal in each serial run of both requests; `None` if one has none.
    pub(super) fn serial_refusals(&self) -> Option<Vec<&Response>> {
        let mut refusals = Vec::new();
        for serial in self.runs().filter(|serial| serial.responses.len() == 2) {
            let refused = self.refused(serial, &[]);
            refusals.push(serial.responses.iter().find(|(role, own)| own.is_rejection() || refused.contains(role))?.1);
        }
        Some(refusals)
    }

    /// The two responses to one request must be those of a serial run together. Those of different requests may each follow another
    /// order: two edits of different fields that don't show each other harm no one.
    fn wrong_value(&self, run: &Run) -> Option<WrongResponse> {
        let of_both = self.by_order.iter().filter(|(order, _)| matches!(order, Order::BeginningWith(_)));
        let orders: Vec<Vec<Observed<'_>>> =
            of_both.map(|(_, runs)| runs.iter().map(|run| Observed::of(run, self)).collect()).collect();
        let probes = BTreeMap::from(Role::BOTH.map(|role| (role, self.probes(&orders, role, run))));
        let concurrent = Observed::of(run, self);

        let mismatches = |role: Role, serial: &Observed<'_>, counterpart: Role| -> Vec<WrongResponse> {
            let readings = probes[&role].iter().filter_map(|&probe| {
                let place = probe.place.to_owned();
                match (concurrent.read(role, probe), serial.read(counterpart, probe)) {
                    (now, then) if now == then => None,
                    (Reading::Exact(now), Reading::Exact(then)) => {
                        Some(WrongResponse::Value { role, place, concurrent: now.to_vec(), serial: then.to_vec() })
                    }
                    _ => Some(WrongResponse::Origin { role, place }),
                }
            });
            readings.collect()
        };

        if self.is_twice {
            let serial = orders.first()?.first()?;
            let matchings = Role::BOTH.map(|role| {
                [mismatches(role, serial, Role::First), mismatches(role.other(), serial, Role::Second)].concat()
            });
            return matchings.into_iter().min_by_key(Vec::len)?.into_iter().next();
        }
        Role::BOTH.into_iter().find_map(|role| {
            orders.iter().map(|repeats| mismatches(role, &repeats[0], role)).min_by_key(Vec::len)?.into_iter().next()
        })
    }

    /// The places in the response to a request on which the repeats of each order agree.
    fn probes<'a>(&self, orders: &[Vec<Observed<'a>>], role: Role, run: &Run) -> Vec<Probe<'a>> {
        let roles = Role::BOTH.into_iter().filter(|own| *own == role || self.is_twice);
        let samples: Vec<(Role, &Vec<Observed<'a>>)> =
            roles.flat_map(|role| orders.iter().map(move |repeats| (role, repeats))).collect();
        let steady_readings = |probe: Probe<'_>| -> Option<Vec<Reading<'a>>> {
            let readings = samples.iter().map(|(role, repeats)| {
                let first = repeats[0].read(*role, probe);
                repeats.iter().all(|repeat| repeat.read(*role, probe) == first).then_some(first)
            });
            readings.collect()
        };

        let responses = samples.iter().filter_map(|(role, repeats)| repeats[0].run.responses.get(role));
        let places: BTreeSet<&String> = responses.flat_map(|response| response.fields.keys()).collect();
        let mut probes = Vec::new();
        for place in places {
            let (exact, by_origin) = (Probe { place, is_exact: true }, Probe { place, is_exact: false });
            if let Some(readings) = steady_readings(exact) {
                // A request that had to wait may report its duration or its retries. Those don't depend on the order.
                let depends_on_order = readings.iter().any(|reading| *reading != readings[0]);
                probes.extend((depends_on_order || run.undisturbed == Some(role)).then_some(exact));
            } else if let Some(readings) = steady_readings(by_origin) {
                let is_stored = readings.iter().any(|reading| matches!(reading, Reading::Origin { stored: 1.., .. }));
                probes.extend(is_stored.then_some(by_origin));
            }
        }
        probes
    }
}
