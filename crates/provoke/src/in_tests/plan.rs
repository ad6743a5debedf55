//! Which pairs are tried. A moment exists only for a while, so this is decided as the requests arrive, for all processes together.
//!
//! Tests repeat themselves, and each experiment costs several requests. So a request stands for all that take the same *path*: the
//! same route, status and writes. A path is paired with itself, with the paths that follow it in a test, and with requests
//! that are *borrowed* from other tests and aimed at its objects. Only those find a `save()` that undoes another route's change.

use super::finding::{Finding, Standing};
use super::identity::Identity;
use super::protocol::{Announcement, Call, WriteSite};
use super::rank::History;
use super::routes::{Target, template};
use crate::names::route_of;
use crate::verdict::is_decided;
use crate::{SearchOptions, SearchedPairs};
use causet_checkers::order::Sort;
use causet_report::outcome::PairCoverage;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// How often a pair is tried, in different tests. An undecided one may work elsewhere, and a limit shows only at its edge.
const MAX_ATTEMPTS: usize = 3;
/// Each of these moments is a process that lives until the end of its test.
const MAX_NEARBY: usize = 16;

/// A request of a test.
pub(super) struct Seen {
    pub real: Announcement,
    /// Among all requests, from 1.
    pub position: u64,
    /// `/hints/<id>/unlock`.
    template: String,
}

impl Seen {
    /// `POST /hints/<id>/unlock`.
    pub(super) fn route(&self) -> String {
        format!("{} {}", self.real.method, self.template)
    }

    pub(super) fn is_safe(&self) -> bool {
        self.real.method.parse::<hyper::Method>().is_ok_and(|method| method.is_safe())
    }

    /// A request that the test has made fail is no specification.
    pub(super) fn is_writer(&self) -> bool {
        let may_write_unseen = !self.is_safe() && !self.real.unrecorded_drivers.is_empty();
        self.real.status < 500 && (!self.real.writes.is_empty() || may_write_unseen)
    }

    pub(super) fn path(&self) -> Path {
        Path { route: self.route(), status: self.real.status, writes: self.real.writes.clone() }
    }

    fn target(&self) -> Option<Target<'_>> {
        Some(Target { template: &self.template, path: &self.real.call.as_ref()?.path })
    }

    fn is_named(&self, name: &str) -> bool {
        let Some((method, path)) = name.split_once(' ') else { return false };
        let wanted = Target { template: &self.template, path };
        method == self.real.method && (template(path) == self.template || wanted.fits())
    }

    /// Whether it updates or deletes in a table that the other request writes.
    fn edits_rows_of(&self, other: &Self) -> bool {
        let mut edits = self.real.writes.iter().filter(|write| write.verb != "INSERT");
        edits.any(|edit| other.real.writes.iter().any(|write| write.table == edit.table))
    }
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Path {
    route: String,
    status: u16,
    writes: BTreeSet<WriteSite>,
}

/// What pairs have in common that need only one trial.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    Twice(Path),
    /// With the second path, the last success before a limit is paired with the first refusal.
    Neighbors(Path, Path),
    Borrowed(BTreeSet<String>),
}

/// What a request and its repeat do one after the other. If that differs, as with the last item in stock, so may their race.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Behavior {
    pub statuses: Vec<u16>,
    /// The places that each request has changed.
    pub changes: Vec<BTreeSet<String>>,
}

#[derive(Default)]
struct Progress {
    attempts: usize,
    decided: BTreeSet<Behavior>,
    findings: Vec<Finding>,
}

/// A request of another test, with the objects and the credentials of the present one.
pub(super) struct Borrowed {
    pub lender: Arc<Seen>,
    pub call: Call,
}

pub(super) struct Plan {
    pub nearby: usize,
    selection: Vec<String>,
    progress: BTreeMap<Kind, Progress>,
    /// The first request of each route that has changed rows.
    lenders: Vec<Arc<Seen>>,
    routes: BTreeSet<String>,
    history: History,
    /// The route that was the first to show each major race.
    first_routes: BTreeMap<Identity, String>,
    pub coverage: PairCoverage,
}

impl Plan {
    pub(super) fn new(options: &SearchOptions) -> Self {
        Self {
            nearby: options.nearby.min(MAX_NEARBY),
            selection: options.pair.clone(),
            progress: BTreeMap::new(),
            lenders: Vec::new(),
            routes: BTreeSet::new(),
            history: History::default(),
            first_routes: BTreeMap::new(),
            coverage: PairCoverage::default(),
        }
    }

    pub(super) fn note(&mut self, real: Announcement) -> Arc<Seen> {
        let template = match (&real.route, &real.call) {
            (Some(pattern), _) => template(pattern),
            (None, Some(call)) => route_of(&call.path),
            (None, None) => "/".to_owned(),
        };
        self.coverage.recorded_requests += 1;
        let seen = Seen { real, position: self.coverage.recorded_requests, template };

        self.history.note_reads(&seen.real);
        if seen.is_writer() {
            self.coverage.writing_requests += 1;
            self.routes.insert(seen.route());
            self.history.note_writes(&seen.route(), &seen.real);
        }
        Arc::new(seen)
    }

    fn is_selected(&self, first: &Seen, second: &Seen) -> bool {
        match &self.selection[..] {
            [] => true,
            [name] => first.is_named(name) && second.is_named(name),
            [one, other, ..] => {
                first.is_named(one) && second.is_named(other) || first.is_named(other) && second.is_named(one)
            }
        }
    }

    /// Whether a pair should be tried now. That counts as an attempt.
    pub(super) fn claim(&mut self, kind: &Kind, first: &Seen, second: &Seen) -> bool {
        if !self.is_selected(first, second) {
            return false;
        }

        let progress = self.progress.entry(kind.clone()).or_default();
        let is_done = match kind {
            // A request that behaves differently may have another race, which a baseline does not accept.
            Kind::Twice(_) => false,
            _ => progress.findings.iter().any(|finding| is_decided(finding.tried.pair.outcome)),
        };
        progress.attempts += 1;
        !is_done && progress.attempts <= MAX_ATTEMPTS
    }

    /// Takes back an attempt whose request has changed nothing, so that the path gets its trial when one does.
    pub(super) fn refund(&mut self, kind: &Kind) {
        if let Some(progress) = self.progress.get_mut(kind) {
            progress.attempts -= 1;
        }
    }

    fn findings_of(&self, seen: &Seen) -> &[Finding] {
        self.progress.get(&Kind::Twice(seen.path())).map_or(&[], |progress| &progress.findings)
    }

    /// Whether it is a GET that only notes a visit, as far as is known.
    pub(super) fn is_visit(&self, seen: &Seen) -> bool {
        seen.is_safe() && self.selection.is_empty() && self.findings_of(seen).is_empty()
    }

    pub(super) fn has_decided(&self, kind: &Kind, behavior: &Behavior) -> bool {
        self.progress.get(kind).is_some_and(|progress| progress.decided.contains(behavior))
    }

    /// Whether a request has a major race that no earlier route has shown. One in a middleware says nothing about the view.
    fn has_own_race(&self, seen: &Seen) -> bool {
        let mut races = self.findings_of(seen).iter().filter_map(Finding::identity);
        races.any(|identity| self.first_routes.get(identity) == Some(&seen.route()))
    }

    /// Keeps each race once, and the heaviest other result. So a pass does not replace a doubt, unless that was only about repeating
    /// the request.
    pub(super) fn record(&mut self, kind: Kind, behavior: Option<Behavior>, findings: Vec<Finding>) {
        if let Kind::Twice(path) = &kind {
            for identity in findings.iter().filter(|finding| finding.is_major()).filter_map(Finding::identity) {
                self.first_routes.entry(identity.clone()).or_insert_with(|| path.route.clone());
            }
        }

        let progress = self.progress.entry(kind).or_default();
        if findings.iter().any(Finding::is_major) || findings.iter().all(|each| is_decided(each.tried.pair.outcome)) {
            progress.decided.extend(behavior);
        }
        for finding in findings {
            match progress.findings.iter_mut().find(|known| known.identity() == finding.identity()) {
                Some(known) if finding.weight() > known.weight() => *known = finding,
                Some(_) => {}
                None => progress.findings.push(finding),
            }
        }

        if progress.findings.iter().any(|finding| finding.identity().is_some()) {
            progress.findings.retain(|finding| !matches!(finding.standing, Standing::Untried | Standing::Passed));
        }
    }

    /// The partners for the first request of a route, which then becomes a partner of later ones.
    pub(super) fn borrow_for(&mut self, host: &Arc<Seen>) -> Vec<Borrowed> {
        let (Some(target), Some(own)) = (host.target(), &host.real.call) else { return Vec::new() };
        if host.is_safe() || self.lenders.iter().any(|lender| lender.route() == host.route()) {
            return Vec::new();
        }

        let is_related = |lender: &&Arc<Seen>| {
            // A request that harms itself would do so with any partner.
            self.is_selected(host, lender)
                && (lender.edits_rows_of(host) || host.edits_rows_of(lender))
                && ![host, *lender].iter().any(|seen| self.has_own_race(seen))
        };
        let aimed = self.lenders.iter().rev().filter(is_related).filter_map(|lender| {
            let path = lender.target()?.aimed_like(target)?;
            let content = lender.real.call.as_ref()?.content.clone();
            Some(Borrowed {
                lender: lender.clone(),
                call: Call { path, credentials: own.credentials.clone(), content },
            })
        });

        let borrowed = aimed.take(self.nearby).collect();
        self.lenders.push(host.clone());
        borrowed
    }

    pub(super) fn finish(self) -> SearchedPairs {
        let findings = self.progress.into_values().flat_map(|progress| progress.findings);
        let mut pairs: Vec<_> = findings.map(|finding| finding.ranked(&self.history)).collect();
        pairs.order_by_key(|tried| tried.pair.positions);
        SearchedPairs { pairs, coverage: self.coverage, routes: self.routes, interruption: None }
    }
}
