//! The ids of all anomalies, for validating those that users write.

use crate::explain::AnomalyName;
use crate::isolation::Anomaly;

/// The anomalies of transactions that only predicate reads have.
const OF_PREDICATES: [&str; 3] = ["G2", "predicate-mismatch", "predicate-read-miss"];

impl<'a> AnomalyName<'a> {
    /// All ids, without the suffixes that cycles of transactions can have.
    pub fn ids() -> impl Iterator<Item = &'a str> + Clone {
        Self::ids_of_operations().chain(Anomaly::ALL.map(Anomaly::id)).chain(OF_PREDICATES)
    }

    /// The anomaly with an id.
    pub fn find(id: &'a str) -> Option<Self> {
        let stem = id.strip_suffix("-process").or(id.strip_suffix("-realtime")).unwrap_or(id);
        Self::ids().any(|known| known == stem).then(|| Self::with_id(id))
    }
}
