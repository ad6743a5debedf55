//! Built-in rules for OpenTelemetry's semantic conventions. Each set is an entry of [`RULE_SETS`].
//!
//! Templates can't express these conventions: a span may carry several operations, and its meaning may depend on other
//! spans. So the rule of a set selects the spans, and its template `f`, `{@ID}`, names the code that reads them.

use causet_report::registry::Entry;

/// The text of a rule, before it is parsed. Omitted filters match every span.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RuleText {
    /// Name of the rule in messages.
    pub name: String,
    /// Whether it may match no span.
    pub is_optional: bool,
    /// The span's name, as a glob.
    pub span: Option<String>,
    /// The service, as a glob.
    pub service: Option<String>,
    /// The span's kind.
    pub kind: Option<String>,
    /// Keys (alternatives separated by `|`) and globs for their values.
    pub attributes: Vec<(String, String)>,
    /// See [`TEMPLATES`](super::rules::TEMPLATES).
    pub templates: [Option<String>; 6],
}

/// A set of rules.
pub struct RuleSet {
    /// The registry entry.
    pub entry: Entry,
    convention: Convention,
}

/// How the spans of a set are read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Convention {
    Database { is_replicated: bool },
    Messaging { by_partition: bool },
}

/// Every set.
pub static RULE_SETS: &[RuleSet] = &[
    RuleSet {
        entry: Entry {
            id: "database",
            summary: "commands of key-value stores (Redis, Valkey, Memcached) as kv operations",
            documentation: include_str!("docs/database.md"),
            example: "[extract]\nrule-sets = [\"database\"]",
        },
        convention: Convention::Database { is_replicated: false },
    },
    RuleSet {
        entry: Entry {
            id: "messaging",
            summary: "messages sent and received as queue operations, one queue per destination",
            documentation: include_str!("docs/messaging.md"),
            example: "[extract]\nrule-sets = [\"messaging\"]",
        },
        convention: Convention::Messaging { by_partition: false },
    },
    RuleSet {
        entry: Entry {
            id: "messaging-partitioned",
            summary: "as messaging, with one queue per partition of a destination, as in Kafka",
            documentation: "As `messaging`, with `messaging.destination.partition.id` as part of the key: messages are ordered within \
                            a partition, not across partitions. If only the producer or only the consumer records the partition \
                            of a message, it applies to both.",
            example: "[extract]\nrule-sets = [\"messaging-partitioned\"]",
        },
        convention: Convention::Messaging { by_partition: true },
    },
    RuleSet {
        entry: Entry {
            id: "database-replicated",
            summary: "as database, if all servers hold the same data, as in a test of failover",
            documentation: "As `database`, but the address of the server is not part of the object. Use it if several servers \
                            of one system accept writes, so that a write that is lost in a failover is a violation even if the \
                            new primary never returns a value of the old one.",
            example: "[extract]\nrule-sets = [\"database-replicated\"]",
        },
        convention: Convention::Database { is_replicated: true },
    },
];

impl Convention {
    /// The convention that a template names.
    pub(super) fn of_template(template: &str) -> Option<Self> {
        let id = template.strip_prefix("{@")?.strip_suffix('}')?;
        RULE_SETS.iter().find(|set| set.entry.id == id).map(|set| set.convention)
    }
}

/// The rules of a set.
pub fn rule_set(id: &str) -> Option<Vec<RuleText>> {
    let (keys, values) = match RULE_SETS.iter().find(|set| set.entry.id == id)?.convention {
        Convention::Database { .. } => ("db.system.name|db.system", "{redis,valkey,memcached}"),
        Convention::Messaging { .. } => ("messaging.system|messaging.operation.type|messaging.operation", "*"),
    };
    Some(vec![RuleText {
        name: id.to_owned(),
        is_optional: true,
        attributes: vec![(keys.to_owned(), values.to_owned())],
        templates: [Some(format!("{{@{id}}}")), None, None, None, None, None],
        ..RuleText::default()
    }])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::extract::Rule;

    #[test]
    fn the_rules_of_every_set_are_valid() {
        for set in RULE_SETS {
            let texts = rule_set(set.entry.id).expect("it is in the registry");
            assert!(!texts.is_empty(), "{}", set.entry.id);
            for text in texts {
                let rule = Rule::new(&text).unwrap_or_else(|error| panic!("{}: {error:?}", text.name));
                assert_eq!(rule.convention, Some(set.convention));
            }
        }
    }
}
