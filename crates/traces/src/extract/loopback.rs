//! A loopback address or a socket on two hosts may be two servers, such as sidecars, or one behind a proxy.
//!
//! Such calls are checked as if there were one server. But where a key passes from one host to another, its state may change as if
//! writes were lost, unless the hosts are known to share their data: one has read a value that only the other wrote.

use super::Reader;
use super::commands::ClientCall;
use super::redis::Effect;
use crate::store::Any;
use causet_checkers::history::{Loss, OPEN, Status, Value};
use causet_checkers::order::{NameGroups, Sort};
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};
use std::net::IpAddr;
use std::ops::Range;
use std::sync::Arc;

/// A stream takes its evidence from so many values. If it forgot one instead, it could no longer tell who else wrote it.
const MAX_STREAMED_VALUES: usize = 1 << 16;

/// The place of all servers that have a name in the network.
const NETWORK: &str = "";

/// The host of a call, if it is recorded and the address of the server has a meaning only there.
pub(super) fn local_host<'a>(reader: &Reader<'a>, call: &ClientCall) -> Option<&'a str> {
    let (address, _) = call.server.rsplit_once(':')?;
    let is_local = address == "localhost"
        || address.contains('/')
        || address.ends_with(".sock")
        || address.parse().is_ok_and(|address: IpAddr| address.is_loopback() || address.is_unspecified());
    if !is_local {
        return None;
    }

    // The pods of a node share its clock, but not its loopback interface.
    let store = reader.store;
    let resource = &store.resources()[store.span(call.span).resource_id().index()];
    let host = match reader.pod.and_then(|key| store.attributes().find(resource.attributes, key)) {
        Some(Any::Str(pod)) => pod,
        _ => resource.host,
    };
    Some(store.text(host)).filter(|host| !host.is_empty())
}

/// Where one value of one key was used, and when first.
#[derive(Default)]
struct Whereabouts {
    /// The hash of the key.
    key: u64,
    /// By place: the earliest start of a write.
    writes: Vec<(Arc<str>, u64)>,
    /// By place: the earliest end of a read.
    reads: Vec<(Arc<str>, u64)>,
}

/// What the calls so far show about the hosts that use local addresses.
#[derive(Default)]
pub(super) struct LocalServers {
    hosts: BTreeSet<Arc<str>>,
    /// By the hash of a key and a value.
    values: BTreeMap<u64, Whereabouts>,
    /// The hashes of keys on which a host may have reached another's value by itself, as with `INCR`.
    computed_keys: BTreeSet<u64>,
}

fn hash(of: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one(of)
}

impl LocalServers {
    pub(super) fn add(&mut self, reader: &Reader<'_>, calls: &[ClientCall], is_partial: bool) {
        for host in calls.iter().filter_map(|call| local_host(reader, call)) {
            if !self.hosts.contains(host) {
                self.hosts.insert(host.into());
            }
        }
        // In a stream, a second host may still come.
        if self.hosts.len() < if is_partial { 1 } else { 2 } {
            return;
        }

        let network: Arc<str> = NETWORK.into();
        for call in calls {
            let span = reader.store.span(call.span);
            let place = local_host(reader, call).and_then(|host| self.hosts.get(host)).unwrap_or(&network);
            for step in &*call.steps {
                let (key, value, is_write) = match (&step.effect, &step.response) {
                    (Effect::Put { key, value, .. }, _) => (&**key, Value::str(value), true),
                    (Effect::Get { key, .. }, Some(value)) if call.status == Status::Ok && !value.is_nil() => {
                        (&**key, value.clone(), false)
                    }
                    (Effect::Update { key, argument: Some(_), .. }, _) => {
                        if !is_partial || self.computed_keys.len() < MAX_STREAMED_VALUES {
                            self.computed_keys.insert(hash(&**key));
                        }
                        continue;
                    }
                    _ => continue,
                };
                let id = hash((key, reader.loosely(&value)));
                let is_full = self.values.len().max(self.computed_keys.len()) >= MAX_STREAMED_VALUES;
                if is_partial && is_full && !self.values.contains_key(&id) {
                    continue;
                }

                let known = self.values.entry(id).or_default();
                known.key = hash(key);
                let (uses, time) =
                    if is_write { (&mut known.writes, span.start()) } else { (&mut known.reads, span.end()) };
                match uses.iter_mut().find(|(other, _)| other == place) {
                    Some((_, earliest)) => *earliest = time.min(*earliest),
                    None => uses.push((Arc::clone(place), time)),
                }
            }
        }
    }

    /// `None` unless some hosts may have different servers.
    pub(super) fn groups(&self) -> Option<HostGroups> {
        self.hosts.iter().nth(1)?;

        let mut groups = NameGroups::default();
        let evidence = self.values.values().filter(|value| !self.computed_keys.contains(&value.key));
        for Whereabouts { writes, reads, .. } in evidence {
            let [(writer, written)] = &writes[..] else { continue };
            // A host that had the value before this write has it from elsewhere.
            for (reader, _) in reads.iter().filter(|(_, read)| read >= written) {
                groups.join(writer, reader);
            }
        }

        let first = self.hosts.first()?;
        let other = self.hosts.iter().find(|host| groups.of(host) != groups.of(first))?;
        let reason = format!(
            "hosts such as {first} and {other} use a local address, so each may lack the writes of the other \
             (the rule set `database-replicated` says that they share a server)"
        );
        Some(HostGroups { groups, reason: reason.into() })
    }

    /// A stream does not remember which hosts have used a key, so its loss covers all keys until the hosts are known to share them.
    pub(super) fn loss(&self) -> Option<Loss> {
        self.groups().map(|groups| Loss::new(i64::MIN, OPEN, groups.reason))
    }
}

/// The hosts that are known to share their data.
pub(super) struct HostGroups {
    groups: NameGroups,
    reason: Arc<str>,
}

/// An operation through a local address.
pub(super) struct LocalUse<'a> {
    pub host: &'a str,
    pub period: Range<i64>,
}

impl HostGroups {
    /// The periods in which a key passes from one group to another.
    pub(super) fn handovers(&self, mut uses: Vec<LocalUse<'_>>) -> Vec<Loss> {
        uses.order_by_number(|used| used.period.start);

        let mut losses = Vec::new();
        let mut latest_end = i64::MIN;
        for [before, after] in uses.array_windows() {
            latest_end = latest_end.max(before.period.end);
            if self.groups.of(before.host) != self.groups.of(after.host) {
                let from = after.period.start.saturating_sub(1);
                Loss::new(from, latest_end.max(from), Arc::clone(&self.reason)).append_to(&mut losses);
            }
        }
        losses
    }
}
