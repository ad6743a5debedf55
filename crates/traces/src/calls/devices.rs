//! Browsers and phones. All of them report one service name, but each has its own clock, and nobody can set it.

use crate::store::{Any, Resource, SpanStore, StoredSpan};
use fixedbitset::FixedBitSet;

/// Attributes of a resource that only end-user devices have, by their beginning.
const KEYS: [&str; 7] = ["browser.", "device.", "android.", "ios.", "app.installation.", "session.id", "user_agent."];
/// Attributes with such a value.
const VALUES: [(&str, &[&str]); 3] = [
    ("telemetry.sdk.language", &["webjs"]),
    ("process.runtime.name", &["browser"]),
    ("os.name", &["android", "ios", "ipados", "watchos", "tvos"]),
];

/// The resources of a store that are such devices.
pub(crate) struct Devices(FixedBitSet);

impl Devices {
    pub(crate) fn new(store: &SpanStore) -> Self {
        let is_device = |resource: &Resource| {
            store.attributes().pairs(resource.attributes).any(|(key, value)| {
                let key = store.text(key);
                let value = if let Any::Str(value) = value { store.text(value) } else { "" };
                let is_among = |values: &[&str]| values.iter().any(|known| known.eq_ignore_ascii_case(value));
                KEYS.iter().any(|start| key.starts_with(start))
                    || VALUES.iter().any(|(name, values)| *name == key && is_among(values))
            })
        };
        Self(store.resources().iter().enumerate().filter(|(_, of)| is_device(of)).map(|(at, _)| at).collect())
    }

    pub(crate) fn has(&self, span: StoredSpan<'_>) -> bool {
        self.0.contains(span.resource_id().index())
    }

    /// Whether the times of two spans say something about the system: they have one clock, or neither is a device's.
    #[inline]
    pub(crate) fn are_comparable(&self, one: StoredSpan<'_>, other: StoredSpan<'_>) -> bool {
        one.resource_id() == other.resource_id() || !self.has(one) && !self.has(other)
    }
}
