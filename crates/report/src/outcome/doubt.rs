//! Doubts in a report: their ids in JSON, and the results that they leave unknown.

use super::{Answer, CheckResult, Doubt, Unknown};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use std::borrow::Cow;

/// Writes and reads an optional [`Doubt`] as its id.
pub(super) struct DoubtId;

impl DoubtId {
    pub(super) fn serialize<S: Serializer>(doubt: &Option<Doubt>, to: S) -> Result<S::Ok, S::Error> {
        doubt.map(Doubt::id).serialize(to)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Doubt>, D::Error> {
        let find = |id: String| Doubt::find(&id).ok_or_else(|| de::Error::custom(format!("unknown doubt `{id}`")));
        Option::<String>::deserialize(from)?.map(find).transpose()
    }
}

impl JsonSchema for DoubtId {
    fn schema_name() -> Cow<'static, str> {
        "Doubt".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let ids = Vec::from_iter(Doubt::ALL.iter().map(|doubt| doubt.id()));
        json_schema!({"type": "string", "enum": ids, "description": "The id of a doubt, which `causet explain` describes."})
    }
}

impl CheckResult {
    /// Makes the verdict unknown because of an open question. `detail` has the verdict under the usual answer, and the setting
    /// that states it.
    pub fn withhold(&mut self, doubt: Doubt, detail: String) {
        self.answer = Answer::Unknown;
        self.cause = Some(Unknown::new("missing-data", detail));
        self.doubt = Some(doubt);

        self.counterexamples.clear();
        self.fingerprint.clear();
        self.undecided = 0;
        self.measures.clear();
        self.levels.clear();
    }
}
