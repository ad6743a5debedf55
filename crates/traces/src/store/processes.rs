//! The definitions of process, host, machine and clock.
//!
//! | term | definition |
//! |---|---|
//! | host | the first of [`semconv::HOST`] that a resource has |
//! | instance | the first of [`semconv::INSTANCE`], else the host with `process.pid` |
//! | machine | the Kubernetes node, else the host; a pod has its own host name, but reads its node's clock |
//! | clock | one for each service, instance, host and machine; without those, one for each container |
//! | process | the resources of a service that no identifying attribute tells apart |
//!
//! A clock depends only on the span's own resource, so all partitions of an input agree on it. It survives a restart of its instance.
//!
//! An export may list one process several times: with the instrumentation library or the thread among its tags, with its tags in
//! another order, or with only some of them. So two resources of a service are different processes only by an attribute that says
//! where a process runs, and that has several values in that service:
//!
//! | `host.name` | `process.pid` | `otel.library.name` | process |
//! |---|---|---|---|
//! | `h1` | 7 | `http` | first |
//! | | 7 | `orm` | first |
//! | `h1` | 8 | `http` | second |

use super::identity::{ClockId, ProcessIdentity};
use super::strings::StringIndex;
use super::{Any, Resource, ResourceId, SpanStore, StoredSpan, Sym};
use crate::semconv;
use foldhash::HashMap;
use std::net::IpAddr;

/// The namespaces in which OpenTelemetry's conventions describe a process, and the tags of Jaeger's clients for the same.
const IDENTIFYING: [&str; 13] = [
    "service",
    "deployment",
    "process",
    "container",
    "k8s",
    "host",
    "cloud",
    "faas",
    "telemetry.sdk.language",
    "causet",
    "hostname",
    "ip",
    "client-uuid",
];
/// Those of an end user's device. It is never the process of a server, although the two may share the name of their service.
const OF_DEVICES: [&str; 4] = ["device", "browser", "session", "app.installation"];

/// The value of an identifying attribute. Exports differ in whether a number is text.
#[derive(Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
enum Value {
    Number(i64),
    Text(Sym),
}

/// Baselines identify a clock by the first of these keys, so the list must not change.
const FINGERPRINTED_HOST: [&str; 4] = ["k8s.node.name", "host.id", "host.name", "host.ip"];

/// What findings call a clock.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct ClockName {
    pub shown: String,
    /// For fingerprints: a name that stays the same across runs, unlike that of an instance.
    pub lasting: String,
}

impl SpanStore {
    /// One for each of the [`resources`](Self::resources), computed once.
    #[inline]
    pub fn process_identities(&self) -> &[ProcessIdentity] {
        self.processes.get_or_init(|| identify(self))
    }

    /// For each of the [`resources`](Self::resources), the one that stands for its process.
    pub fn process_resources(&self) -> impl Iterator<Item = &Resource> {
        self.process_identities().iter().map(|process| &self.resources[process.representative as usize])
    }

    /// The instance of the resource at an index, else `service@host`, else the service.
    pub(crate) fn short_process_name(&self, resource: usize) -> String {
        let Resource { service, instance, host, .. } = self.resources[resource];
        match (instance, host) {
            (Sym::EMPTY, Sym::EMPTY) => self.text(service).to_owned(),
            (Sym::EMPTY, host) => format!("{}@{}", self.text(service), self.text(host)),
            (instance, _) => self.text(instance).to_owned(),
        }
    }

    /// The short name with namespace and service, since an instance id is unique only within those.
    pub fn full_process_name(&self, resource: usize) -> String {
        let Resource { service, instance, .. } = self.resources[resource];
        let namespace = self.process_identities()[resource].namespace;

        let mut name = self.short_process_name(resource);
        if instance != Sym::EMPTY {
            name = format!("{}/{name}", self.text(service));
        }
        if namespace != Sym::EMPTY {
            name = format!("{}/{name}", self.text(namespace));
        }

        // The instances of a function have no host, and differ only in their id.
        let process = &self.resources[self.process_identities()[resource].representative as usize];
        if process.process().1 == Sym::EMPTY
            && let Some(id) = values(self, process, &self.keys(semconv::CONTAINER)).find_map(|id| text(self, id))
        {
            name = format!("{name}@{}", self.text(id));
        }
        name
    }

    /// By resource: the name of its machine, else of its instance, else of its service.
    pub fn clock_names(&self) -> Vec<ClockName> {
        let keys = self.keys(&FINGERPRINTED_HOST);
        let names = self.resources.iter().zip(self.process_identities()).map(|(resource, process)| {
            let service = self.text(resource.service);
            let host = values(self, resource, &keys).find_map(|value| match value {
                Any::Str(host) if host != Sym::EMPTY => Some(host),
                _ => None,
            });
            let shown = match (host.unwrap_or(process.machine), resource.instance) {
                (Sym::EMPTY, Sym::EMPTY) => service.to_owned(),
                (Sym::EMPTY, instance) => format!("{service}/{}", self.text(instance)),
                (machine, _) => self.text(machine).to_owned(),
            };
            ClockName { shown, lasting: host.map_or(service, |host| self.text(host)).to_owned() }
        });
        names.collect()
    }

    /// Fills in the service, instance and host of a new resource.
    pub(super) fn name_resource(&mut self, new: Resource, index: &mut StringIndex) -> Resource {
        let pairs: Vec<_> = self.attributes.pairs(new.attributes).map(|(key, value)| (self.text(key), value)).collect();
        let find = |name: &str| pairs.iter().find(|(key, _)| *key == name).map(|(_, value)| *value);
        let first = |names: &[&str]| names.iter().find_map(|name| text(self, find(name)?)).unwrap_or_default();

        let service = first(&["service.name"]);
        let host = first(semconv::HOST);
        // A pid that is text separates processes, but stays out of the name, which fingerprints contain.
        let instance = match (first(semconv::INSTANCE), find("process.pid")) {
            (Sym::EMPTY, Some(Any::Int(pid))) if host != Sym::EMPTY => {
                let name = format!("{}:{pid}", self.text(host));
                index.intern(&mut self.strings, &name)
            }
            (instance, _) => instance,
        };
        Resource { service, instance, host, ..new }
    }
}

impl<'a> StoredSpan<'a> {
    /// What the span's resource says about its process.
    #[inline]
    pub fn process_identity(self) -> &'a ProcessIdentity {
        &self.store().process_identities()[self.resource_id().index()]
    }

    /// The resource that stands for the span's process. Spans ran in one process if these are equal.
    #[inline]
    pub fn process_id(self) -> ResourceId {
        ResourceId(self.process_identity().representative)
    }
}

/// O(attributes of resources).
#[cold]
fn identify(store: &SpanStore) -> Vec<ProcessIdentity> {
    let machine_keys = store.keys(&[semconv::NODE, semconv::HOST].concat());
    let container_keys = store.keys(semconv::CONTAINER);
    let namespace_keys = store.keys(&["service.namespace"]);
    let language_keys = store.keys(&["telemetry.sdk.language"]);
    let pid_keys = store.keys(&["process.pid"]);
    let incarnation_keys = store.keys(&["causet.incarnation"]);

    let identities = store.resources.iter().zip(representatives(store)).map(|(resource, representative)| {
        let first = |keys: &[Sym]| values(store, resource, keys).find_map(|any| text(store, any)).unwrap_or_default();
        let integer = |keys: &[Sym]| values(store, resource, keys).find_map(|any| store.integer(any));

        let mut machines = values(store, resource, &machine_keys).filter_map(|any| text(store, any));
        let machine = machines.find(|name| !is_any_machine(store.text(*name))).unwrap_or_default();
        let namespace = first(&namespace_keys);
        let container = if resource.process().1 == Sym::EMPTY { first(&container_keys) } else { Sym::EMPTY };
        let clock = [namespace, resource.service, resource.instance, resource.host, machine, container];

        ProcessIdentity {
            representative,
            clock: ClockId::named(clock.map(|name| store.text(name))),
            machine,
            namespace,
            language: first(&language_keys),
            pid: integer(&pid_keys),
            incarnation: integer(&incarnation_keys),
        }
    });
    identities.collect()
}

fn values(store: &SpanStore, resource: &Resource, keys: &[Sym]) -> impl Iterator<Item = Any> {
    keys.iter().filter_map(move |key| store.attributes.find(resource.attributes, *key))
}

/// A text that is not empty. Of a list, such as `host.ip`, the first item.
fn text(store: &SpanStore, value: Any) -> Option<Sym> {
    match value {
        Any::Str(text) if text != Sym::EMPTY => Some(text),
        Any::List(rows) => text(store, store.attributes.pairs(rows).next()?.1),
        _ => None,
    }
}

/// Whether every machine may call itself by this name.
fn is_any_machine(name: &str) -> bool {
    name.starts_with("localhost") || name.parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback() || ip.is_unspecified())
}

/// By resource: the index of the one that stands for its process.
fn representatives(store: &SpanStore) -> Vec<u32> {
    let host_names = store.keys(semconv::HOST_NAME);
    let canonical = |key: Sym| if host_names.contains(&key) { host_names[0] } else { key };

    let mut identifies: HashMap<Sym, bool> = HashMap::default();
    let mut identities: Vec<Vec<(Sym, Value)>> = Vec::new();
    for resource in &store.resources {
        let pairs = store.attributes.pairs(resource.attributes);
        let pairs =
            pairs.filter(|(key, _)| *identifies.entry(*key).or_insert_with(|| is_identifying(store.text(*key))));
        identities.push(pairs.filter_map(|(key, any)| Some((canonical(key), value(store, any)?))).collect());
    }
    let tag_counts: Vec<usize> = identities.iter().map(Vec::len).collect();

    // By service and key: the only value, if there is only one.
    let mut constants: HashMap<[Sym; 2], Option<Value>> = HashMap::default();
    for (resource, identity) in store.resources.iter().zip(&identities) {
        for &(key, value) in identity {
            let constant = constants.entry([resource.service, key]).or_insert(Some(value));
            *constant = constant.filter(|known| *known == value);
        }
    }
    for (resource, identity) in store.resources.iter().zip(&mut identities) {
        identity
            .retain(|(key, _)| constants[&[resource.service, *key]].is_none() || is_in(store.text(*key), &OF_DEVICES));
        identity.sort_unstable();
        identity.dedup();
    }

    // A process is represented by the resource that names it most fully, whatever the order in which they were read.
    let rank = |at: usize| {
        let names = [store.resources[at].instance, store.resources[at].host].map(|name| store.text(name));
        (names.map(|name| !name.is_empty()), tag_counts[at], names)
    };
    let process = |at: usize| (store.resources[at].service, &identities[at]);
    let mut best = HashMap::default();
    for at in 0..identities.len() {
        let known = best.entry(process(at)).or_insert(at);
        if rank(at) > rank(*known) {
            *known = at;
        }
    }
    (0..identities.len()).map(|at| best[&process(at)] as u32).collect()
}

fn is_identifying(key: &str) -> bool {
    is_in(key, &IDENTIFYING) || is_in(key, &OF_DEVICES)
}

fn is_in(key: &str, namespaces: &[&str]) -> bool {
    let mut rests = namespaces.iter().filter_map(|namespace| key.strip_prefix(namespace));
    rests.any(|rest| rest.is_empty() || rest.starts_with('.'))
}

fn value(store: &SpanStore, any: Any) -> Option<Value> {
    store.integer(any).map(Value::Number).or_else(|| text(store, any).map(Value::Text))
}
