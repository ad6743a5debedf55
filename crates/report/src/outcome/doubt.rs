//! The ids of doubts in JSON.

use super::Doubt;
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
