//! The attribute keys of OpenTelemetry's semantic conventions, with their older spellings.
//!
//! Each list holds the keys for one fact in order of precedence. Code that reads a fact takes the whole list,
//! so that no analysis knows fewer spellings than another. A key with only one spelling need not be listed.
//!
//! These lists also have the keys of single libraries, and fallbacks. A key that a user names is read strictly by the conventions:
//! `renamed` has their history, and `synonyms` finds a key's other names in it.

mod renamed;
mod synonyms;

pub(crate) use renamed::{GRPC, NOT_RELATIONAL, Scope};
pub(crate) use synonyms::{Conversion, Synonym, current_names, equivalent_names, synonyms, value_spellings};
pub use synonyms::{EXACT, bare_key, names_of};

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
pub const CONTAINER: Spellings = &["container.id", "k8s.pod.uid", "faas.instance.id", "faas.instance", "client-uuid"];
/// The environment of a deployment.
pub const ENVIRONMENT: Spellings = &["deployment.environment.name", "deployment.environment"];

/// The service that a client calls.
pub const PEER_SERVICE: Spellings = &["server.service.name", "service.peer.name", "peer.service"];
/// The server as the client names it.
pub const SERVER_ADDRESS: Spellings = &["server.address", "net.peer.name"];
/// The port of that server.
pub const SERVER_PORT: Spellings = &["server.port", "net.peer.port"];
/// The server, else the other end of the socket, which may be a proxy.
pub const REMOTE_ADDRESS: Spellings =
    &["server.address", "net.peer.name", "network.peer.address", "net.sock.peer.addr", "net.peer.ip"];
/// The port of the server, else of the other end of the socket.
pub const REMOTE_PORT: Spellings = &["server.port", "net.peer.port", "network.peer.port", "net.sock.peer.port"];
/// Where a request came from.
pub const CLIENT_ADDRESS: Spellings = &["client.address", "http.client_ip"];
/// In a server span: the port of the client.
pub const CLIENT_PORT: Spellings = &["client.port", "net.peer.port", "network.peer.port", "net.sock.peer.port"];

/// The method of a request.
pub const HTTP_METHOD: Spellings = &["http.request.method", "http.method"];
/// The status code of a response.
pub const HTTP_STATUS: Spellings = &["http.response.status_code", "http.status_code"];
/// How often a request was sent before.
pub const HTTP_RESEND_COUNT: Spellings = &["http.request.resend_count", "http.resend_count", "http.retry_count"];
/// The absolute URL.
pub const URL: Spellings = &["url.full", "http.url"];
/// The path. The older attribute includes the query.
pub const URL_PATH: Spellings = &["url.path", "http.target"];
/// The template of the path, on a server and on a client.
pub(crate) const ROUTE: Spellings = &["http.route", "url.template"];
/// The scheme, such as `https`.
pub const URL_SCHEME: Spellings = &["url.scheme", "http.scheme"];
/// The `User-Agent` header.
pub const USER_AGENT: Spellings = &["user_agent.original", "http.user_agent"];
/// The RPC protocol, such as `grpc`.
pub const RPC_SYSTEM: Spellings = &["rpc.system.name", "rpc.system"];
/// The status of an RPC, from the most specific key to the least.
pub const RPC_STATUS: Spellings = &["rpc.grpc.status_code", "rpc.response.status_code", "rpc.status_code"];
/// The method of a call of the Model Context Protocol.
pub(crate) const MCP_METHOD: &str = "mcp.method.name";
/// gRPC's names, by code. Connect has the same in lower case.
pub(crate) const GRPC_NAMES: [&str; 17] = [
    "OK",
    "CANCELLED",
    "UNKNOWN",
    "INVALID_ARGUMENT",
    "DEADLINE_EXCEEDED",
    "NOT_FOUND",
    "ALREADY_EXISTS",
    "PERMISSION_DENIED",
    "RESOURCE_EXHAUSTED",
    "FAILED_PRECONDITION",
    "ABORTED",
    "OUT_OF_RANGE",
    "UNIMPLEMENTED",
    "INTERNAL",
    "UNAVAILABLE",
    "DATA_LOSS",
    "UNAUTHENTICATED",
];

/// The database product, such as `postgresql`.
pub const DB_SYSTEM: Spellings = &["db.system.name", "db.system"];
/// The name of the database, or its index in Redis.
pub const DB_NAMESPACE: Spellings = &[
    "db.namespace",
    "db.redis.database_index",
    "db.name",
    "db.cassandra.keyspace",
    "db.hbase.namespace",
    "db.elasticsearch.cluster.name",
];
/// The table or collection.
pub const DB_COLLECTION: Spellings =
    &["db.collection.name", "db.sql.table", "db.mongodb.collection", "db.cassandra.table", "db.cosmosdb.container"];
/// The verb or command.
pub const DB_OPERATION: Spellings = &["db.operation.name", "db.operation"];
/// The text of a statement.
pub const DB_STATEMENT: Spellings = &["db.query.text", "db.statement", "sql.query"];
/// The number of commands in a batch.
pub const DB_BATCH_SIZE: Spellings = &["db.operation.batch.size", "db.redis.pipeline_length", "db.redis.num_cmd"];

/// The broker product, such as `kafka`.
pub(crate) const MESSAGING_SYSTEM: Spellings = &["messaging.system.name", "messaging.system"];
/// What a span does with a message.
pub const MESSAGING_OPERATION: Spellings =
    &["messaging.operation.type", "messaging.operation", "messaging.operation.name"];
/// The queue or topic.
pub const DESTINATION: Spellings = &["messaging.destination.name", "messaging.source.name", "messaging.destination"];
/// The part of a broker, or the cluster, within which the name of a destination is unique.
pub(crate) const DESTINATION_NAMESPACE: Spellings = &[
    "rabbitmq.vhost.name",
    "kafka.cluster.id",
    "messaging.kafka.cluster.id",
    "rocketmq.namespace",
    "messaging.rocketmq.namespace",
];
/// The partition of a topic.
pub const PARTITION: Spellings = &[
    "messaging.destination.partition.id",
    "messaging.kafka.destination.partition",
    "messaging.kafka.source.partition",
    "messaging.kafka.partition",
];
/// The consumers that share the messages of a destination.
pub const CONSUMER_GROUP: Spellings = &[
    "messaging.consumer.group.name",
    "messaging.destination.subscription.name",
    "messaging.kafka.consumer.group",
    "messaging.kafka.consumer_group",
    "messaging.rocketmq.client_group",
    "messaging.eventhubs.consumer.group",
    "messaging.servicebus.destination.subscription_name",
];
/// The id of a message.
pub const MESSAGE_ID: Spellings = &["messaging.message.id", "messaging.message_id"];
/// The key of a Kafka record.
pub const MESSAGE_KEY: Spellings = &["kafka.message.key", "messaging.kafka.message.key", "messaging.kafka.message_key"];
/// The offset of a Kafka record.
pub const MESSAGE_OFFSET: Spellings = &["kafka.offset", "messaging.kafka.offset", "messaging.kafka.message.offset"];
/// The routing key of an AMQP message.
pub const ROUTING_KEY: Spellings = &[
    "rabbitmq.destination.routing_key",
    "messaging.rabbitmq.destination.routing_key",
    "messaging.rabbitmq.routing_key",
];
/// How often a broker has delivered a message, from 1.
pub const DELIVERY_COUNT: Spellings = &[
    "gcp.pubsub.message.delivery_attempt",
    "messaging.gcp_pubsub.message.delivery_attempt",
    "azure.servicebus.message.delivery_count",
    "messaging.servicebus.message.delivery_count",
];

/// The source file that created a span.
pub const CODE_FILE: Spellings = &["code.file.path", "code.filepath"];
/// The line in that file.
pub const CODE_LINE: Spellings = &["code.line.number", "code.lineno"];

/// One name of a broker product, since producers and consumers may follow different versions of the conventions. It is the older
/// one, which keys and fingerprints contain.
pub(crate) fn messaging_system(name: &str) -> &str {
    renamed::BROKERS.iter().find(|spellings| spellings[0] == name).map_or(name, |spellings| spellings[1])
}

/// On a span by which a Redis hook says that its process is alive or has ended. It is no work of the application.
pub(crate) const REDIS_MARK: &str = "causet.redis.mark";
