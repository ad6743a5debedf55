//! Which attributes are private. Only the name decides: it says where a value comes from.
//!
//! Of databases, headers, language models and our own attributes, all is private that is not known to be harmless. Other names follow OpenTelemetry's semantic
//! conventions, or end like them: `http.request.body`, `rpc.request.payload`, `graphql.variables.id`.

use super::credentials::{is_credential, is_environment};
use super::in_snake_case;
use crate::semconv;

/// How much of an attribute a report shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Exposure {
    Public,
    /// All but its credentials, query and fragment.
    Url,
    /// All but its literals and comments.
    Statement,
    Private,
}

/// In lower case, and with `_` for `-`.
const HARMLESS_HEADERS: &[&str] = &[
    "accept",
    "accept_encoding",
    "cache_control",
    "connection",
    "content_encoding",
    "content_length",
    "content_type",
    "host",
    "retry_after",
    "traceparent",
    "transfer_encoding",
    "user_agent",
];

/// What follows `db.`.
const HARMLESS_OF_DATABASES: &[&str] = &[
    "cassandra.consistency_level",
    "cassandra.table",
    "client.connection.pool.name",
    "collection.name",
    "instance",
    "instance.id",
    "mongodb.collection",
    "name",
    "namespace",
    "operation",
    "operation.batch.size",
    "operation.name",
    "query.summary",
    "redis.args_length",
    "redis.database_index",
    "redis.num_cmd",
    "redis.pipeline_length",
    "response.returned_rows",
    "response.status_code",
    "rows_affected",
    "sql.table",
    "stored_procedure.name",
    "system",
    "system.name",
    "type",
    "user",
];

/// What follows `causet.`, up to a dot.
const HARMLESS_OF_OURS: &[&str] = &[
    "clock",
    "db.id_column",
    "db.isolation",
    "db.rolled_back",
    "db.transaction",
    "event",
    "incarnation",
    "op.f",
    "op.process",
    "op.status",
    "outcome",
    "peer",
    "recovered",
    "seq",
    "unread",
];

/// Of the conventions, Vercel's SDK, Google's ADK and the libraries of these names; the last seven are OpenInference's.
const MODEL_NAMESPACES: &[&str] = &[
    "gen_ai",
    "ai",
    "gcp.vertex.agent",
    "braintrust",
    "crewai",
    "genkit",
    "lmnr",
    "langfuse",
    "langsmith",
    "mlflow",
    "traceloop",
    "llm",
    "embedding",
    "input",
    "output",
    "reranker",
    "retrieval",
    "tool",
];

/// What follows one of those namespaces, up to a dot, in snake case.
const HARMLESS_OF_MODELS: &[&str] = &[
    "agent.id",
    "agent.name",
    "entity.name",
    "mime_type",
    "model.id",
    "model.provider",
    "model_name",
    "name",
    "observation.model.name",
    "observation.type",
    "operation.name",
    "operation_id",
    "provider",
    "request.max_tokens",
    "request.model",
    "request.temperature",
    "request.type",
    "response.finish_reason",
    "response.finish_reasons",
    "response.model",
    "span.kind",
    "span_type",
    "system",
    "token_count",
    "tool.name",
    "tool.type",
    "tool_call.name",
    "usage",
    "workflow.name",
];

/// Words for what a call carries. The rest of the name may be a field in it.
const CONTENTS: &[&str] = &[
    "args",
    "arguments",
    "argv",
    "baggage",
    "body",
    "cmdline",
    "commandline",
    "completion",
    "content",
    "cookie",
    "cookies",
    "kwargs",
    "messages",
    "param",
    "parameter",
    "parameters",
    "params",
    "payload",
    "prompt",
    "query",
    "querystring",
    "sql",
    "statement",
    "transcript",
    "variables",
];

/// Contents that their conventions call otherwise.
const OTHER_CONTENTS: &[&str] = &[
    // The command of a dependency in Application Insights.
    "data",
    "graphql.document",
    "graphql.source",
    "redis.raw_command",
    "url.fragment",
    "url.password",
    // Pydantic AI and Logfire use no namespace.
    "final_result",
    "request_data",
    "response_data",
    "tool_response",
];

/// After a word for contents, these describe them: `http.request.body.size`.
const MEASURES: &[&str] = &["bytes", "compressed", "count", "length", "size", "tokens", "type", "uncompressed"];

impl Exposure {
    pub(super) fn of(name: &str) -> Self {
        if semconv::DB_STATEMENT.contains(&name) {
            return Self::Statement;
        }
        if let Some(rest) = name.strip_prefix("db.") {
            return Self::public_if(HARMLESS_OF_DATABASES.contains(&rest));
        }
        if let Some(rest) = name.strip_prefix("causet.") {
            return Self::public_if(is_listed(HARMLESS_OF_OURS, rest));
        }
        if let Some(rest) = MODEL_NAMESPACES.iter().find_map(|namespace| within(namespace, name)) {
            return Self::public_if(is_listed(HARMLESS_OF_MODELS, &in_snake_case(rest)));
        }
        if OTHER_CONTENTS.contains(&name) || is_credential(name) || is_environment(name) {
            return Self::Private;
        }

        let separated = in_snake_case(name);
        let words: Vec<&str> = separated.split(['.', '_', '-', ' ']).collect();
        for (at, word) in words.iter().enumerate() {
            let rest = &words[at + 1..];
            // Metadata are the headers of gRPC.
            let is_header = matches!(*word, "header" | "headers" | "trailer" | "trailers");
            if is_header || *word == "metadata" && matches!(words[0], "rpc" | "grpc") {
                return Self::public_if(HARMLESS_HEADERS.contains(&&*rest.join("_")));
            }
            if *word == "command" && rest == ["line"] {
                return Self::Private;
            }
            if CONTENTS.contains(word) {
                return Self::public_if(!rest.is_empty() && rest.iter().all(|word| MEASURES.contains(word)));
            }
        }

        match words[..] {
            ["url", "full" | "original" | "path"] | ["http", "target"] | [.., "url" | "uri"] => Self::Url,
            _ => Self::Public,
        }
    }

    fn public_if(is_harmless: bool) -> Self {
        if is_harmless { Self::Public } else { Self::Private }
    }
}

/// The rest of a name in a namespace.
fn within<'a>(namespace: &str, name: &'a str) -> Option<&'a str> {
    name.strip_prefix(namespace)?.strip_prefix(['.', ':'])
}

fn is_listed(harmless: &[&str], rest: &str) -> bool {
    harmless.iter().any(|known| rest == *known || within(known, rest).is_some())
}
