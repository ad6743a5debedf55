//! The attribute keys of OpenTelemetry's semantic conventions, with their older spellings.
//!
//! Each list holds the keys for one fact in order of precedence, starting with the current spelling. Code that reads a fact takes
//! the whole list, so that no analysis knows fewer spellings than another. A key with only one spelling need not be listed.

/// The keys under which one fact may be recorded.
pub type Spellings = &'static [&'static str];

/// One running copy of a service.
pub const INSTANCE: Spellings = &["service.instance.id", "k8s.pod.name"];
/// The name of the host. `hostname` is the tag of Jaeger's clients, like `ip` and `client-uuid` below.
pub const HOST_NAME: Spellings = &["host.name", "hostname"];
/// Anything that identifies the host.
pub const HOST: Spellings = &["host.name", "hostname", "host.id", "k8s.node.name", "host.ip", "ip"];
/// The machine that runs a pod.
pub const NODE: Spellings = &["k8s.node.name"];
/// Ids that tell replicas apart without saying where they run.
pub const CONTAINER: Spellings = &["container.id", "k8s.pod.uid", "faas.instance", "client-uuid"];
