//! Changes that show in one service, although the spans say that they are somebody else's doing.
//!
//! Across root cause analysis, the blame goes to:
//!
//! - a host with another name than the server, such as a proxy without spans, if it changed the path, turned a success
//!   into an error, or lost time while the server did not slow down;
//! - the caller, if its calls time out although equally slow ones succeeded before, or if it sends a path that the
//!   callee never had a route for;
//! - a peer without spans, if requests queue in front of a service whose calls to it take 10 times their usual time,
//!   unless the service's own work takes as long, or only one replica has a queue;
//! - nobody, if users cancel requests that are no slower than usual, a subscription ends at its deadline, a caller
//!   survives a violated unique constraint, a new client gets 4xx, or only the first calls of new instances are slow.

use super::course::Course;
use super::holders::{self, Holder, Wait};
use super::quotes::prevailing;
use super::sightings::Sightings;
use crate::change::severity_of_failures;
use crate::root_cause::calls::parties::Column;
use crate::root_cause::calls::{Calls, paths};
use crate::root_cause::cause::{BlameShift, Scarce};
use crate::root_cause::clue::{Change, Clue, Scope};
use crate::root_cause::contrast::{Baseline, Contrast};
use crate::root_cause::measures::timing::Place;
use crate::root_cause::rules::Rule;
use crate::root_cause::scope::Separator;
use crate::root_cause::significance::MIN_REQUESTS;
use crate::root_cause::suspect::Suspect;
use causet_report::outcome::Severity;
use causet_report::statistics::grouped;
use causet_traces::store::{SpanKind, StoredSpan};

/// If more calls get 404, data is missing.
const MAX_UNKNOWN_SHARE: f64 = 0.25;

/// Who is responsible instead of the suspect.
pub(crate) enum Attribution {
    /// Clients send wrong requests, and are rightly refused. Nothing is broken.
    Clients,
    /// Another service or address.
    Other { service: String, shift: BlameShift },
}

/// A clue with its spans.
pub(crate) struct Inquiry<'a, 'b> {
    pub calls: &'b Calls<'a>,
    pub contrast: Contrast<'b>,
    pub clue: &'b Clue<'b>,
    pub sightings: &'b Sightings<'a>,
    pub suspects: &'b [Suspect<'b>],
    pub course: Option<Course>,
    pub separators: &'b [Separator<'b>],
}

impl<'a> Inquiry<'a, '_> {
    pub(crate) fn attribution(&self) -> Option<Attribution> {
        let by = |rule: Rule, found| rule.finds(self.clue.service, found);
        match self.clue.change {
            Change::Failures(..) => by(Rule::WrongCall, self.wrong_route())
                .or_else(|| self.wrong_requests())
                .or_else(|| by(Rule::WrongCall, self.invalid_requests()))
                .or_else(|| by(Rule::HostInBetween, self.failure_in_between()))
                .or_else(|| by(Rule::Held, self.held_pool())),
            Change::EarlyEnd(..) => self.wrong_requests(),
            Change::Timing(Place::Own { .. }, _) => by(Rule::Held, self.held_pool()),
            Change::Timing(Place::Gap { .. }, _) => {
                by(Rule::Held, self.held_workers()).or_else(|| by(Rule::HostInBetween, self.delay_in_between()))
            }
            _ => None,
        }
    }

    /// The bad spans with a property, if most have it.
    fn most(&self, has_it: impl Fn(StoredSpan<'a>) -> bool) -> Option<Vec<StoredSpan<'a>>> {
        let having: Vec<_> = self.sightings.bad.iter().copied().filter(|span| has_it(*span)).collect();
        (2 * having.len() > self.sightings.bad.len()).then_some(having)
    }

    /// The callee rejects paths that it has never served.
    fn wrong_route(&self) -> Option<Attribution> {
        let (calls, suspect) = (self.calls, self.clue.service);
        let kinds = calls.kinds;
        let caller = self.sightings.bad.first()?.service_text();
        let routes = self.contrast.normal.timings.keys().filter_map(|place| match place {
            Place::Gap { caller: of, service, operation, .. } if of == caller && operation.contains('/') => {
                Some((service, operation))
            }
            _ => None,
        });
        let routes: Vec<_> = routes.collect();

        let strays = self.most(|call| {
            calls.failures.is_rejection(call)
                && calls.callee(call).is_some_and(|visit| !calls.names.text(calls.names.exact(visit)).contains('/'))
                && kinds.path(call).is_some_and(|path| {
                    !routes.iter().any(|(service, route)| *service == suspect && paths::serves(route, path))
                })
        })?;

        let usual = strays.iter().filter_map(|call| {
            routes.iter().find(|(_, route)| kinds.path(*call).is_some_and(|path| paths::serves(route, path)))
        });
        let usual: Vec<_> = usual.collect();
        let shift = if 2 * usual.len() > strays.len() {
            let (service, route) = usual[0];
            BlameShift::Misrouted { route: (*route).clone(), usual_callee: (*service).clone() }
        } else {
            // A server that refuses a token also answers before it has matched a route.
            self.most(|call| calls.failures.is_http_not_found(call))?;
            routes.iter().find(|(service, _)| *service == suspect)?;
            if self.most(|call| kinds.path(calls.root(call)) == kinds.path(call)).is_some() {
                return self.wrong_requests();
            }
            BlameShift::UnknownPath
        };
        Some(Attribution::Other { service: caller.to_owned(), shift })
    }

    /// The callee rejects requests as invalid, and one service has written them. If only some of the callee's instances do so, these
    /// are wrong.
    fn invalid_requests(&self) -> Option<Attribution> {
        let calls = self.calls;
        let is_invalid = |span: &StoredSpan<'_>| calls.failures.is_invalid_request(*span);
        // A proxy passes on both the path and the code.
        let is_author = |call: &StoredSpan<'a>| {
            let path = calls.kinds.path(*call);
            let mut visit = calls.family.upwards(*call).nth(1).into_iter().filter(is_invalid);
            call.kind() == SpanKind::Client && !visit.any(|visit| calls.kinds.path(visit) == path)
        };
        let author = prevailing(self.sightings.bad.iter().map(|span| {
            (calls.family.upwards(*span).take_while(is_invalid).find(is_author).map(StoredSpan::service_text), 1)
        }))?;

        (self.clue.scope == Scope::All && author != self.clue.service)
            .then(|| Attribution::Other { service: author.to_owned(), shift: BlameShift::InvalidRequests })
    }

    /// The rejections reach the clients, and are those of a newcomer, or a steady minority.
    fn wrong_requests(&self) -> Option<Attribution> {
        let (calls, course) = (self.calls, self.course?);
        self.most(|span| {
            let root = calls.root(span);
            // GraphQL lists the error of a resolver in a response with 200.
            let is_listed = calls.failures.is_not_found(span) && !root.has_failed() && calls.fails_resolver(span);
            is_listed || calls.failures.is_rejection(root) && calls.failures.is_client_error(root)
        })?;

        let all = self.sightings.seen.iter().chain(&self.sightings.elsewhere);
        let earlier = all.filter(|of| of.span.start() < course.start_ns);
        let usual = earlier.clone().filter(|of| of.shows).count() as f64 / earlier.count().max(1) as f64;

        let is_of_clients = match self.separators.first().filter(|best| best.is_sharp_beyond(usual)) {
            Some(client) if matches!(client.column, Column::UserAgent | Column::ClientAddress) => {
                self.is_newcomer(client, course) || self.asks_for_unknown_ids()
            }
            Some(_) => false,
            None => self.asks_for_unknown_ids(),
        };
        (is_of_clients && Rule::WrongRequests.applies_to(self.clue.service)).then_some(Attribution::Clients)
    }

    /// Whether the traffic before the onset shows that a client was not served then.
    fn is_newcomer(&self, client: &Separator<'_>, course: Course) -> bool {
        let served =
            self.sightings.seen.iter().take_while(|of| of.span.start() < course.start_ns).filter(|of| !of.shows);
        let its_share = client.inside.all as f64 / client.inside.plus(client.outside).all as f64;
        let expected = its_share * served.clone().count() as f64;
        let own = served.filter(|of| of.values(self.calls).contains(&(client.column, client.value))).count();
        expected >= MIN_REQUESTS as f64 && own as f64 <= expected / 10.0
    }

    /// Whether a few requests get 404 throughout the input, while each kind that the reference has is still served.
    fn asks_for_unknown_ids(&self) -> bool {
        let all = self.sightings.seen.iter().chain(&self.sightings.elsewhere);
        let are_few =
            all.clone().filter(|of| of.shows).count() as f64 <= MAX_UNKNOWN_SHARE * all.clone().count() as f64;
        let is_any_broken = grouped(all.map(|of| (of.request.kind, of.shows))).iter().any(|(kind, outcomes)| {
            let rejected = outcomes.iter().filter(|shows| **shows).count();
            let mut usual = self.contrast.normal.roots.values().flat_map(|requests| requests.kept());
            rejected >= MIN_REQUESTS
                && severity_of_failures(rejected as f64 / outcomes.len() as f64) == Severity::Critical
                && usual.any(|request| request.kind == *kind)
        });

        let is_steady = self.contrast.baseline == Baseline::Reference && self.clue.scope == Scope::All;
        is_steady && are_few && !is_any_broken && self.most(|span| self.calls.failures.is_not_found(span)).is_some()
    }

    /// Calls to a host with another name lose time before or after the callee's span. A callee that is slower itself, or on some of
    /// its instances, has a queue of its own.
    fn delay_in_between(&self) -> Option<Attribution> {
        let (calls, suspect) = (self.calls, self.clue.service);
        let address = prevailing(self.sightings.bad.iter().map(|call| {
            let is_answered = call.kind() == SpanKind::Client
                && calls.callee(*call).is_some_and(|visit| visit.service_text() == suspect);
            (is_answered.then(|| calls.names.text(calls.names.peer(*call).name)), 1)
        }))?;

        let mut changes = self.suspects.iter().filter(|of| of.service == suspect).flat_map(Suspect::proven);
        let is_healthy = changes.all(|clue| {
            clue.scope == Scope::All
                && matches!(clue.change, Change::Timing(Place::Gap { service, .. }, _) if service == suspect)
        });
        let shift = BlameShift::DelayInBetween;
        (is_healthy && paths::is_other_host(address, suspect))
            .then(|| Attribution::Other { service: address.to_owned(), shift })
    }

    /// The caller got an error from a host with another name, although the callee had answered with a success.
    fn failure_in_between(&self) -> Option<Attribution> {
        let (calls, suspect) = (self.calls, self.clue.service);
        let failures = &calls.failures;
        let altered = self.most(|call| {
            let answer =
                calls.callee(call).filter(|visit| call.kind() == SpanKind::Client && visit.service_text() == suspect);
            failures.error_code(call).is_some()
                && !failures.is_deadline(call)
                && answer.is_some_and(|visit| {
                    failures.has_http_code(visit) && failures.error_code(visit).is_none() && !visit.has_failed()
                })
        })?;

        let address = calls.names.text(calls.names.peer(altered[0]).name);
        let shift = BlameShift::FailureInBetween;
        paths::is_other_host(address, suspect).then(|| Attribution::Other { service: address.to_owned(), shift })
    }

    /// Requests wait for connections that blocked statements hold.
    fn held_pool(&self) -> Option<Attribution> {
        let calls = self.calls;
        // A statement always holds a connection, so the requests that did not wait can't excuse it.
        self.held(Scarce::Connections, &[], |bad| {
            let mut parts = calls.with_inner_spans(bad).into_iter();
            let span = parts
                .find(|part| part.duration() > calls.own_time(bad) / 2 && calls.databases.gets_connection(*part))?;
            Some(Wait { span, ns: span.duration(), end: span.end() })
        })
    }

    /// Calls or messages queue in front of a service whose workers are in blocked calls. A peer does not block one replica alone.
    fn held_workers(&self) -> Option<Attribution> {
        let calls = self.calls;
        if self.clue.scope != Scope::All {
            return None;
        }

        self.held(Scarce::Workers, &self.sightings.good, |bad| {
            let (span, ns) = match calls.message(bad) {
                Some(message) => (bad, message.wait),
                None => (calls.callee(bad)?, calls.own_time(bad)),
            };
            (span.service_text() == self.clue.service).then(|| Wait { span, ns, end: span.start() })
        })
    }

    fn held(
        &self,
        scarce: Scarce,
        good: &[StoredSpan<'a>],
        wait_of: impl Fn(StoredSpan<'a>) -> Option<Wait<'a>>,
    ) -> Option<Attribution> {
        let bad = self.sightings.bad.as_slice();
        let [long, usual] = [bad, good].map(|spans| spans.iter().copied().filter_map(&wait_of).collect::<Vec<_>>());
        if 2 * long.len() <= bad.len() {
            return None;
        }

        let Holder { peer, shift } = holders::find(self.calls, self.contrast, scarce, [&long, &usual])?;
        Some(Attribution::Other { service: peer, shift })
    }
}
