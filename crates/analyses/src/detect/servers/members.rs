//! The members of services whose traces show no messages between them, such as etcd.
//!
//! Only one fault can be told then: a member is down if its spans stop while calls to its address go unanswered. Spans that merely
//! stop may be a scale-down. All counts can be merged, so partitions reach the same conclusions as one group.

use super::timeline::Timeline;
use super::{unexamined, wording};
use crate::detect::unexamined::Unexamined;
use causet_execution::fault::Ailment;
use causet_report::outcome::{Confidence, ServerAccount, ServerFault, ServerLane, SpanRef};
use causet_report::units::{counted, show_duration};
use causet_traces::calls::{Family, Reply};
use causet_traces::causal::span_ref;
use causet_traces::store::{SpanKind, SpanStore, StoredSpan};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// A silence stands out if it lasts so long, and if the member's usual rate and its peers both suggest so many requests in it.
const MIN_SILENCE_NS: u64 = 1_000_000_000;
const MIN_MISSED_REQUESTS: u64 = 20;
/// A few calls fail while clients learn of a scale-down.
const MIN_UNANSWERED_CALLS: u64 = 5;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct MemberName {
    service: String,
    instance: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Member {
    /// The starts of its server spans.
    requests: Timeline,
    /// Its last span of any kind.
    last_seen: u64,
    last_span: SpanRef,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Address {
    /// Those that have handled calls to it.
    members: BTreeSet<MemberName>,
    /// The start of the last call that got an answer.
    last_answered: u64,
    unanswered: Timeline,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(in crate::detect) struct Members {
    /// By service and instance.
    services: BTreeMap<String, BTreeMap<String, Member>>,
    addresses: BTreeMap<String, Address>,
    /// The services and addresses to which calls failed.
    failing: BTreeSet<String>,
    /// The services whose messages were examined as those of a cluster.
    examined: BTreeSet<String>,
}

impl Members {
    /// With `is_final`, the store has all traces.
    pub(in crate::detect) fn of(store: &SpanStore, family: &Family, is_final: bool) -> Self {
        let mut members = Self::default();
        let failed = store.failed_spans().ones().map(|span| store.span(span)).filter(|span| family.has_failed(*span));
        let callee = |span: StoredSpan<'_>| match span.kind() {
            SpanKind::Server => Some(span.service()),
            SpanKind::Client => Some(family.addresses(store).describe(family.identity(span).peer).0),
            _ => None,
        };
        for callee in failed.filter_map(callee).collect::<BTreeSet<_>>() {
            let name = Some(store.text(callee)).filter(|name| !name.is_empty());
            members.failing.insert(name.unwrap_or("an unnamed server").to_owned());
        }

        members.count_requests(store);
        if !is_final || !members.failing.is_empty() && super::run::has_replicas(store) {
            members.find_addresses(store, family);
        }
        // Deciding all replies is costly, and they can show a death only at the address of a single replica.
        if !is_final || members.addresses.values().any(|address| members.replica_at(address).is_some()) {
            members.count_responses(store, family);
        }
        members
    }

    /// Leaves some services to the analysis of their cluster.
    pub(in crate::detect) fn exclude(&mut self, examined: BTreeSet<String>) {
        self.examined.extend(examined);
        self.services.retain(|service, _| !self.examined.contains(service));
    }

    fn count_requests(&mut self, store: &SpanStore) {
        let mut requests = vec![Vec::new(); store.resources().len()];
        let mut last_spans: Vec<Option<StoredSpan<'_>>> = vec![None; requests.len()];
        for span in store.iter().filter(|span| span.is_timed()) {
            let process = span.process_id().index();
            if span.kind() == SpanKind::Server {
                requests[process].push(span.start());
            }
            if last_spans[process].is_none_or(|last| is_later(span, last)) {
                last_spans[process] = Some(span);
            }
        }

        for (requests, last) in requests.into_iter().zip(last_spans) {
            let Some(last) = last else { continue };
            let requests = Timeline::of(&requests);
            let member = Member { requests, last_seen: last.start(), last_span: span_ref(store, last.index()) };
            self.add_member(last.service_text(), store.text(last.process().1).to_owned(), member);
        }
    }

    /// Finds the members that answer at each address.
    fn find_addresses(&mut self, store: &SpanStore, family: &Family) {
        let known = family.addresses(store);
        let mut handlers = foldhash::HashSet::default();
        for callee in store.iter().filter(|span| span.kind() == SpanKind::Server && !family.is_inner(*span)) {
            let call = family.parent(callee.index()).map(|call| store.span(call));
            let number = call.filter(|call| call.kind() == SpanKind::Client).map_or(0, |call| known.number(call));

            if number > 0 && handlers.insert((number, callee.process_id().index())) {
                let instance = store.text(callee.process().1).to_owned();
                let address = self.addresses.entry(known.texts()[number].clone()).or_default();
                address.members.insert(MemberName { service: callee.service_text().to_owned(), instance });
            }
        }
    }

    fn count_responses(&mut self, store: &SpanStore, family: &Family) {
        let known = family.addresses(store);
        let mut last_answered = vec![0; known.texts().len()];
        let mut unanswered = vec![Vec::new(); known.texts().len()];
        for call in store.iter().filter(|span| span.kind() == SpanKind::Client && known.number(*span) > 0) {
            let number = known.number(call);
            match family.response(call) {
                Reply::Received | Reply::Presumed => last_answered[number] = call.start().max(last_answered[number]),
                _ if family.has_failed(call) => unanswered[number].push(call.start()),
                // A caller that cancels a call learns nothing about the server.
                Reply::Missed | Reply::Unknown => {}
            }
        }

        for ((text, last_answered), starts) in known.texts().iter().zip(last_answered).zip(&unanswered) {
            let address = Address { last_answered, unanswered: Timeline::of(starts), ..Address::default() };
            if address != Address::default() {
                self.add_address(text.clone(), address);
            }
        }
    }

    fn add_member(&mut self, service: &str, instance: String, member: Member) {
        let known = self.services.entry(service.to_owned()).or_default().entry(instance).or_default();
        known.requests.merge(&member.requests);
        if (known.last_seen, &known.last_span) < (member.last_seen, &member.last_span) {
            known.last_seen = member.last_seen;
            known.last_span = member.last_span;
        }
    }

    fn add_address(&mut self, text: String, address: Address) {
        let known = self.addresses.entry(text).or_default();
        known.members.extend(address.members);
        known.last_answered = known.last_answered.max(address.last_answered);
        known.unanswered.merge(&address.unanswered);
    }

    pub(in crate::detect) fn merge(&mut self, other: Self) {
        for (service, members) in other.services {
            members.into_iter().for_each(|(instance, member)| self.add_member(&service, instance, member));
        }
        other.addresses.into_iter().for_each(|(text, address)| self.add_address(text, address));
        self.failing.extend(other.failing);
        self.exclude(other.examined);
    }

    /// The services with dead members; `None` if there are none.
    pub(in crate::detect) fn account(&self) -> Option<ServerAccount> {
        let faults = self.deaths();
        let services: BTreeSet<&String> = faults.iter().map(|fault| &fault.service).collect();
        let members = || services.iter().flat_map(|service| &self.services[*service]);
        let start_ns =
            members().filter(|(_, member)| member.requests.count > 0).map(|(_, member)| member.requests.first).min()?;

        // If all members are down, only the calls to them show how long that lasts.
        let dead = self.addresses.values().filter(|address| self.death(address).is_some());
        let last_seen = members().map(|(_, member)| member.last_seen);
        let end_ns = last_seen.chain(dead.map(|address| address.unanswered.last)).max()?;

        let lane = |(instance, member): (&String, &Member)| ServerLane {
            service: member.last_span.service.clone(),
            instance: instance.clone(),
            ..ServerLane::default()
        };
        let lanes = members().map(lane).collect();
        Some(ServerAccount { start_ns, end_ns, lanes, faults, ..ServerAccount::default() })
    }

    /// One for each member, even if it has several addresses.
    fn deaths(&self) -> Vec<ServerFault> {
        let deaths = self.addresses.values().filter_map(|address| Some((&address.members, self.death(address)?)));
        deaths.collect::<BTreeMap<_, _>>().into_values().collect()
    }

    /// The one member that answers at an address, if its service has others. Several answer at that of a load balancer.
    fn replica_at(&self, address: &Address) -> Option<&Member> {
        let MemberName { service, instance } = address.members.first().filter(|_| address.members.len() == 1)?;
        self.services.get(service).filter(|members| members.len() > 1)?.get(instance)
    }

    fn death(&self, address: &Address) -> Option<ServerFault> {
        let member = self.replica_at(address)?;
        let MemberName { service, instance } = address.members.first()?;

        // A process loses its last spans when it dies, so an answer is a sign of life too.
        let start_ns = member.last_seen.max(address.last_answered);
        let affected = address.unanswered.count_within(&(start_ns..u64::MAX));
        let lasted = address.unanswered.last.saturating_sub(start_ns);
        (affected >= MIN_UNANSWERED_CALLS && lasted >= MIN_SILENCE_NS).then(|| ServerFault {
            instance: Some(instance.clone()),
            fault: wording::id(Ailment::Down).to_owned(),
            start_ns,
            confidence: Confidence::Medium,
            title: format!("{instance} was down for at least {}", show_duration(lasted)),
            observation: format!("its spans stop, and at least {} to it got no answer", counted(affected, "call")),
            affected,
            service: service.clone(),
            example: member.last_span.clone(),
            ..ServerFault::default()
        })
    }

    /// The members whose spans stop for good, unless they are known to be down.
    pub(in crate::detect) fn departures(&self) -> Option<Unexamined> {
        let dead: BTreeSet<SpanRef> = self.deaths().into_iter().map(|fault| fault.example).collect();
        let names = self.names_of(false, &|member, service| {
            !dead.contains(&member.last_span) && member.is_missed(&(member.last_seen..service.last), service)
        })?;
        let reason =
            format!("the spans of {names} stop while other instances go on, which may be a scale-down or a crash");
        Some(unexamined(format!("faults of {names}"), Some(reason)))
    }

    /// That no other faults were looked for, with what suggests that there are some. `None` if a cluster has all the servers.
    pub(in crate::detect) fn blind_spot(&self) -> Option<Unexamined> {
        let has_cluster = !self.examined.is_empty();
        if has_cluster && requests_of(self.services.values().flat_map(BTreeMap::values)).count == 0 {
            return None;
        }

        let deaths = self.deaths();
        let silent = self.names_of(true, &|member, others| {
            let mut silences = member.requests.gaps().chain(std::iter::once(member.last_seen..others.last));
            let is_dead = deaths.iter().any(|death| death.example == member.last_span);
            !is_dead && silences.any(|silence| member.is_missed(&silence, others))
        });
        let failing = self.failing.iter().filter(|name| !has_cluster || self.services.contains_key(*name));
        let failing = failing.filter(|name| !self.is_explained(name, &deaths));
        let failures = wording::some_of(failing.cloned()).map(|names| format!("calls to {names} failed"));
        let sign = silent.map(|names| format!("the spans of {names} stop")).or(failures);

        let need = "`faulty-server` needs spans of the messages between servers to tell why";
        let part = "faults of servers that record no messages between them";
        Some(unexamined(part.to_owned(), sign.map(|sign| format!("{sign}, and {need}"))))
    }

    /// Whether dead members explain the failed calls to a service or an address.
    fn is_explained(&self, callee: &str, deaths: &[ServerFault]) -> bool {
        let is_dead = |address: &Address| self.death(address).is_some();
        let is_callee =
            |text: &str| text.strip_prefix(callee).is_some_and(|port| port.is_empty() || port.starts_with(':'));
        let has_death = deaths.iter().any(|death| death.service == callee)
            || self.addresses.iter().any(|(text, address)| is_callee(text) && is_dead(address));
        has_death && self.addresses.values().all(|address| address.unanswered.count == 0 || is_dead(address))
    }

    /// The members for which a condition holds, which also gets the requests of the member's service. Replicas may each have a
    /// service name of their own, so `with_lone` compares the only instance of a service with all requests.
    fn names_of(&self, with_lone: bool, condition: &dyn Fn(&Member, &Timeline) -> bool) -> Option<String> {
        let all = requests_of(self.services.values().flat_map(BTreeMap::values));
        let mut names = Vec::new();
        for (service, members) in self.services.iter().filter(|(_, members)| with_lone || members.len() > 1) {
            let own = requests_of(members.values());
            let others = if members.len() > 1 { &own } else { &all };
            let chosen = members.iter().filter(|(_, member)| condition(member, others));
            names.extend(chosen.map(|(instance, _)| format!("{service} {instance}").trim_end().to_owned()));
        }
        wording::some_of(names)
    }
}

fn requests_of<'m>(members: impl Iterator<Item = &'m Member>) -> Timeline {
    let mut requests = Timeline::default();
    members.for_each(|member| requests.merge(&member.requests));
    requests
}

/// Ids break ties, so that all partitions agree on the last span.
#[inline]
fn is_later(span: StoredSpan<'_>, other: StoredSpan<'_>) -> bool {
    let ids = |span: StoredSpan<'_>| (span.trace_id(), span.id());
    span.start().cmp(&other.start()).then_with(|| ids(span).cmp(&ids(other))).is_gt()
}

impl Member {
    /// Whether it should have had requests in a period without any.
    fn is_missed(&self, silence: &Range<u64>, service: &Timeline) -> bool {
        let Timeline { first, last, count, .. } = self.requests;
        let length = silence.end.saturating_sub(silence.start);
        let expected = count as f64 * length as f64 / (last - first).max(MIN_SILENCE_NS) as f64;
        length >= MIN_SILENCE_NS
            && count.min(expected as u64) >= MIN_MISSED_REQUESTS
            && service.count_within(silence) >= MIN_MISSED_REQUESTS
    }
}
