//! Every attribute that the semantic conventions have renamed, up to version 1.46, and every value of an enumeration.
//!
//! A row leads from an older name straight to the current one. `tests/main/gate/renamed_attributes.rs` compares the rows with the deprecations in
//! the crate `opentelemetry-semantic-conventions`.

use super::{DB_SYSTEM, HTTP_METHOD, MESSAGING_SYSTEM, RPC_SYSTEM, Spellings};

/// An older name of an attribute.
#[derive(Clone, Copy)]
pub(crate) struct Renaming {
    pub old: &'static str,
    pub new: &'static str,
    pub scope: Scope,
    pub change: Change,
    /// Whether both are namespaces, which the name of a label or a header follows.
    pub is_prefix: bool,
}

/// The spans in which both names mean the same.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Scope {
    All,
    Servers,
    /// All spans but those of servers.
    Clients,
    /// The older name was only for the spans that have one of these attributes.
    Having(Spellings),
    /// It was only for those with one of these values in them.
    OfSystem(Spellings, &'static [&'static str]),
    /// It was only for the databases that have tables of SQL.
    Relational,
    /// Nothing in a span tells.
    Unclear,
}

/// How the value has changed with the name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Change {
    Nothing,
    /// One of the two may have a further part, such as a schema or a port, beyond one of these characters.
    Qualified(&'static [char]),
    /// The new attribute is the part before the question mark.
    Path,
    /// It is the part after it.
    Query,
    /// The old attribute is the part before the slash.
    Service,
    /// Neither value follows from the other.
    Incomparable,
}

const fn row(old: &'static str, new: &'static str) -> Renaming {
    Renaming { old, new, scope: Scope::All, change: Change::Nothing, is_prefix: false }
}

const fn prefix(old: &'static str, new: &'static str) -> Renaming {
    Renaming { is_prefix: true, ..row(old, new) }
}

impl Renaming {
    const fn within(self, scope: Scope) -> Self {
        Self { scope, ..self }
    }

    const fn with(self, change: Change) -> Self {
        Self { change, ..self }
    }
}

pub(crate) const GRPC: Scope = Scope::OfSystem(RPC_SYSTEM, &["grpc"]);
const CONNECT: Scope = Scope::OfSystem(RPC_SYSTEM, &["connectrpc", "connect_rpc"]);
const HTTP: Scope = Scope::Having(HTTP_METHOD);
const DATABASES: Scope = Scope::Having(DB_SYSTEM);
const CASSANDRA: Scope = Scope::OfSystem(DB_SYSTEM, &["cassandra"]);
const COSMOS: Scope = Scope::OfSystem(DB_SYSTEM, &["azure.cosmosdb", "cosmosdb"]);
const ELASTICSEARCH: Scope = Scope::OfSystem(DB_SYSTEM, &["elasticsearch"]);
const KAFKA: Scope = Scope::OfSystem(MESSAGING_SYSTEM, &["kafka"]);
const ROCKETMQ: Scope = Scope::OfSystem(MESSAGING_SYSTEM, &["rocketmq"]);
const OPENAI: Scope = Scope::OfSystem(&["gen_ai.provider.name", "gen_ai.system"], &["openai"]);

/// The databases that had another attribute than `db.sql.table`, or have no tables.
pub(crate) const NOT_RELATIONAL: [&str; 8] =
    ["azure.cosmosdb", "cosmosdb", "cassandra", "elasticsearch", "memcached", "mongodb", "opensearch", "redis"];

pub(crate) const RENAMINGS: &[Renaming] = &[
    // HTTP
    row("browser.user_agent", "user_agent.original").within(Scope::Unclear),
    row("http.client_ip", "client.address").within(HTTP),
    row("http.flavor", "network.protocol.version").within(HTTP),
    row("http.method", "http.request.method"),
    row("http.request_content_length", "http.request.body.size"),
    row("http.request_content_length", "http.request.header.content-length").with(Change::Incomparable),
    row("http.request_content_length_uncompressed", "http.request.body.size"),
    row("http.resend_count", "http.request.resend_count"),
    row("http.response_content_length", "http.response.body.size"),
    row("http.response_content_length", "http.response.header.content-length").with(Change::Incomparable),
    row("http.response_content_length_uncompressed", "http.response.body.size"),
    row("http.retry_count", "http.request.resend_count"),
    row("http.scheme", "url.scheme"),
    row("http.status_code", "http.response.status_code"),
    row("http.target", "url.path").with(Change::Path),
    row("http.target", "url.query").with(Change::Query),
    row("http.url", "url.full"),
    row("http.user_agent", "user_agent.original"),
    // Networks and peers. Of several older names that a span has, the first counts.
    row("net.peer.name", "server.address").within(Scope::Clients),
    row("net.peer.name", "client.address").within(Scope::Servers),
    row("net.peer.port", "server.port").within(Scope::Clients),
    row("net.peer.port", "client.port").within(Scope::Servers),
    row("net.host.name", "server.address").within(Scope::Servers),
    row("net.host.port", "server.port").within(Scope::Servers),
    row("http.server_name", "server.address").within(Scope::Servers),
    row("http.host", "server.address").within(HTTP).with(Change::Qualified(&[':'])),
    row("tls.client.server_name", "server.address").within(Scope::Unclear),
    row("db.connection_string", "server.address").within(DATABASES).with(Change::Incomparable),
    row("db.connection_string", "server.port").within(DATABASES).with(Change::Incomparable),
    row("net.app.protocol.name", "network.protocol.name"),
    row("net.app.protocol.version", "network.protocol.version"),
    row("net.host.carrier.icc", "network.carrier.icc"),
    row("net.host.carrier.mcc", "network.carrier.mcc"),
    row("net.host.carrier.mnc", "network.carrier.mnc"),
    row("net.host.carrier.name", "network.carrier.name"),
    row("net.host.connection.subtype", "network.connection.subtype"),
    row("net.host.connection.type", "network.connection.type"),
    row("net.host.ip", "network.local.address"),
    row("net.peer.ip", "network.peer.address"),
    row("net.protocol.name", "network.protocol.name"),
    row("net.protocol.version", "network.protocol.version"),
    row("net.sock.family", "network.transport").with(Change::Incomparable),
    row("net.sock.family", "network.type").with(Change::Incomparable),
    row("net.sock.host.addr", "network.local.address"),
    row("net.sock.host.port", "network.local.port"),
    row("net.sock.peer.addr", "network.peer.address"),
    row("net.sock.peer.port", "network.peer.port"),
    row("net.transport", "network.transport"),
    row("service.peer.name", "server.service.name").within(Scope::Clients),
    row("service.peer.name", "client.service.name").within(Scope::Servers),
    row("service.peer.namespace", "server.service.namespace").within(Scope::Clients),
    row("service.peer.namespace", "client.service.namespace").within(Scope::Servers),
    row("peer.service", "server.service.name").within(Scope::Clients),
    row("peer.service", "client.service.name").within(Scope::Servers),
    // RPC
    row("rpc.response.status_code", "rpc.status_code"),
    row("rpc.connect_rpc.error_code", "rpc.status_code").within(CONNECT),
    row("rpc.grpc.status_code", "rpc.status_code").within(GRPC),
    row("rpc.jsonrpc.error_code", "rpc.status_code").within(Scope::OfSystem(RPC_SYSTEM, &["jsonrpc"])),
    row("rpc.jsonrpc.request_id", "jsonrpc.request.id"),
    row("rpc.jsonrpc.version", "jsonrpc.protocol.version"),
    row("rpc.service", "rpc.method").with(Change::Service),
    row("rpc.system", "rpc.system.name"),
    prefix("rpc.request.metadata", "rpc.request.header"),
    prefix("rpc.connect_rpc.request.metadata", "rpc.request.header").within(CONNECT),
    prefix("rpc.grpc.request.metadata", "rpc.request.header").within(GRPC),
    prefix("rpc.response.metadata", "rpc.response.header"),
    prefix("rpc.response.metadata", "rpc.response.trailer"),
    prefix("rpc.connect_rpc.response.metadata", "rpc.response.header").within(CONNECT),
    prefix("rpc.connect_rpc.response.metadata", "rpc.response.trailer").within(CONNECT),
    prefix("rpc.grpc.response.metadata", "rpc.response.header").within(GRPC),
    prefix("rpc.grpc.response.metadata", "rpc.response.trailer").within(GRPC),
    // Databases
    row("db.cassandra.consistency_level", "cassandra.consistency.level"),
    row("db.cassandra.coordinator.dc", "cassandra.coordinator.dc"),
    row("db.cassandra.coordinator.id", "cassandra.coordinator.id"),
    row("db.cassandra.idempotence", "cassandra.query.idempotent"),
    row("db.cassandra.keyspace", "db.namespace").within(CASSANDRA),
    row("db.cassandra.page_size", "cassandra.page.size"),
    row("db.cassandra.speculative_execution_count", "cassandra.speculative_execution.count"),
    row("db.cassandra.table", "db.collection.name").within(CASSANDRA),
    row("db.client.connections.pool.name", "db.client.connection.pool.name"),
    row("db.client.connections.state", "db.client.connection.state"),
    row("db.cosmosdb.client_id", "azure.client.id").within(COSMOS),
    row("db.cosmosdb.connection_mode", "azure.cosmosdb.connection.mode"),
    row("db.cosmosdb.consistency_level", "azure.cosmosdb.consistency.level"),
    row("db.cosmosdb.container", "db.collection.name").within(COSMOS),
    row("db.cosmosdb.regions_contacted", "azure.cosmosdb.operation.contacted_regions"),
    row("db.cosmosdb.request_charge", "azure.cosmosdb.operation.request_charge"),
    row("db.cosmosdb.request_content_length", "azure.cosmosdb.request.body.size"),
    row("db.cosmosdb.status_code", "db.response.status_code").within(COSMOS),
    row("db.cosmosdb.sub_status_code", "azure.cosmosdb.response.sub_status_code"),
    row("db.elasticsearch.cluster.name", "db.namespace").within(ELASTICSEARCH),
    row("db.elasticsearch.node.name", "elasticsearch.node.name"),
    prefix("db.elasticsearch.path_parts", "db.operation.parameter").within(ELASTICSEARCH),
    row("db.hbase.namespace", "db.namespace").within(Scope::OfSystem(DB_SYSTEM, &["hbase"])),
    row("db.instance.id", "elasticsearch.node.name").within(Scope::Unclear),
    row("db.mongodb.collection", "db.collection.name").within(Scope::OfSystem(DB_SYSTEM, &["mongodb"])),
    row("db.redis.database_index", "db.namespace").within(Scope::OfSystem(DB_SYSTEM, &["redis"])),
    row("db.name", "db.namespace").with(Change::Qualified(&['|'])),
    row("db.operation", "db.operation.name"),
    row("db.sql.table", "db.collection.name").within(Scope::Relational),
    row("db.statement", "db.query.text"),
    row("db.system", "db.system.name"),
    // Messaging
    row("messaging.client_id", "messaging.client.id"),
    row("messaging.consumer_id", "messaging.consumer.id"),
    row("messaging.conversation_id", "messaging.message.conversation_id"),
    row("messaging.destination", "messaging.destination.name"),
    row("messaging.destination_kind", "messaging.destination.kind"),
    row("messaging.eventhubs.consumer.group", "messaging.consumer.group.name")
        .within(Scope::OfSystem(MESSAGING_SYSTEM, &["azure.eventhubs", "eventhubs"])),
    row("messaging.eventhubs.message.enqueued_time", "azure.eventhubs.message.enqueued_time"),
    row("messaging.gcp_pubsub.message.ack_deadline", "gcp.pubsub.message.ack_deadline"),
    row("messaging.gcp_pubsub.message.ack_id", "gcp.pubsub.message.ack_id"),
    row("messaging.gcp_pubsub.message.delivery_attempt", "gcp.pubsub.message.delivery_attempt"),
    row("messaging.gcp_pubsub.message.ordering_key", "gcp.pubsub.message.ordering_key"),
    row("messaging.kafka.client_id", "messaging.client.id").within(KAFKA),
    row("messaging.kafka.cluster.id", "kafka.cluster.id"),
    row("messaging.kafka.consumer.group", "messaging.consumer.group.name").within(KAFKA),
    row("messaging.kafka.consumer_group", "messaging.consumer.group.name").within(KAFKA),
    row("messaging.kafka.destination.partition", "messaging.destination.partition.id").within(KAFKA),
    row("messaging.kafka.message.key", "kafka.message.key"),
    row("messaging.kafka.message.offset", "kafka.offset"),
    row("messaging.kafka.message.tombstone", "kafka.message.tombstone"),
    row("messaging.kafka.message_key", "kafka.message.key"),
    row("messaging.kafka.offset", "kafka.offset"),
    row("messaging.kafka.partition", "messaging.destination.partition.id").within(KAFKA),
    row("messaging.kafka.source.partition", "messaging.destination.partition.id").within(KAFKA),
    row("messaging.kafka.tombstone", "kafka.message.tombstone"),
    row("messaging.message.payload_size_bytes", "messaging.message.body.size"),
    row("messaging.message_id", "messaging.message.id"),
    row("messaging.message_payload_compressed_size_bytes", "messaging.message.payload_compressed_size_bytes"),
    row("messaging.message_payload_size_bytes", "messaging.message.body.size"),
    row("messaging.operation", "messaging.operation.type"),
    row("messaging.protocol", "network.protocol.name").within(Scope::Having(MESSAGING_SYSTEM)),
    row("messaging.protocol_version", "network.protocol.version").within(Scope::Having(MESSAGING_SYSTEM)),
    row("messaging.rabbitmq.destination.routing_key", "rabbitmq.destination.routing_key"),
    row("messaging.rabbitmq.message.delivery_tag", "rabbitmq.message.delivery_tag"),
    row("messaging.rabbitmq.routing_key", "rabbitmq.destination.routing_key"),
    row("messaging.rocketmq.client_group", "messaging.consumer.group.name").within(Scope::Unclear),
    row("messaging.rocketmq.client_id", "messaging.client.id").within(ROCKETMQ),
    row("messaging.rocketmq.consumption_model", "rocketmq.consumption_model"),
    row("messaging.rocketmq.message.delay_time_level", "rocketmq.message.delay_time_level"),
    row("messaging.rocketmq.message.delivery_timestamp", "rocketmq.message.delivery_timestamp"),
    row("messaging.rocketmq.message.group", "rocketmq.message.group"),
    row("messaging.rocketmq.message.keys", "rocketmq.message.keys"),
    row("messaging.rocketmq.message.tag", "rocketmq.message.tag"),
    row("messaging.rocketmq.message.type", "rocketmq.message.type"),
    row("messaging.rocketmq.message_keys", "rocketmq.message.keys"),
    row("messaging.rocketmq.message_tag", "rocketmq.message.tag"),
    row("messaging.rocketmq.message_type", "rocketmq.message.type"),
    row("messaging.rocketmq.namespace", "rocketmq.namespace"),
    row("messaging.servicebus.destination.subscription_name", "messaging.destination.subscription.name")
        .within(Scope::OfSystem(MESSAGING_SYSTEM, &["azure.servicebus", "servicebus"])),
    row("messaging.servicebus.disposition_status", "azure.servicebus.disposition_status"),
    row("messaging.servicebus.message.delivery_count", "azure.servicebus.message.delivery_count"),
    row("messaging.servicebus.message.enqueued_time", "azure.servicebus.message.enqueued_time"),
    row("messaging.source.name", "messaging.destination.name"),
    row("messaging.system", "messaging.system.name"),
    row("messaging.temp_destination", "messaging.destination.temporary"),
    // Language models
    row("gen_ai.openai.request.response_format", "gen_ai.output.type").within(OPENAI).with(Change::Qualified(&['_'])),
    row("gen_ai.openai.request.seed", "gen_ai.request.seed").within(OPENAI),
    row("gen_ai.openai.request.service_tier", "openai.request.service_tier"),
    row("gen_ai.openai.response.service_tier", "openai.response.service_tier"),
    row("gen_ai.openai.response.system_fingerprint", "openai.response.system_fingerprint"),
    row("gen_ai.system", "gen_ai.provider.name"),
    row("gen_ai.usage.cache_creation.input_tokens", "gen_ai.usage.cache_write.input_tokens"),
    row("gen_ai.usage.completion_tokens", "gen_ai.usage.output_tokens"),
    row("gen_ai.usage.prompt_tokens", "gen_ai.usage.input_tokens"),
    // Code, users and feature flags
    row("code.column", "code.column.number"),
    row("code.filepath", "code.file.path"),
    row("code.function", "code.function.name").with(Change::Qualified(&['.', ':', '\\'])),
    row("code.lineno", "code.line.number"),
    row("code.namespace", "code.function.name").with(Change::Incomparable),
    row("enduser.id", "user.id").within(Scope::Unclear),
    row("enduser.role", "user.roles").with(Change::Incomparable),
    row("feature_flag.evaluation.error.message", "feature_flag.error.message"),
    row("feature_flag.evaluation.reason", "feature_flag.result.reason"),
    row("feature_flag.provider_name", "feature_flag.provider.name"),
    row("feature_flag.variant", "feature_flag.result.variant"),
    // Where a process runs
    row("android.state", "android.app.state"),
    row("aspnetcore.sign_in.is_persistent", "aspnetcore.authentication.is_persistent"),
    row("az.namespace", "azure.resource_provider.namespace"),
    row("az.service_request_id", "azure.service.request.id"),
    row("container.cpu.state", "cpu.mode"),
    prefix("container.labels", "container.label"),
    row("container.runtime", "container.runtime.name"),
    row("deployment.environment", "deployment.environment.name"),
    row("faas.coldstart", "faas.invocation.cold_start"),
    row("faas.execution", "faas.invocation.id"),
    row("faas.id", "cloud.resource_id"),
    row("faas.instance", "faas.instance.id"),
    row("faas.invocation_id", "faas.invocation.id"),
    row("faas.time", "faas.invocation.start_time"),
    row("ios.state", "ios.app.state"),
    row("k8s.hpa.scaletargetref.api_version", "k8s.hpa.scale_target_ref.api_version"),
    row("k8s.hpa.scaletargetref.kind", "k8s.hpa.scale_target_ref.kind"),
    row("k8s.hpa.scaletargetref.name", "k8s.hpa.scale_target_ref.name"),
    prefix("k8s.pod.labels", "k8s.pod.label"),
    row("k8s.volume.name", "k8s.pod.volume.name"),
    row("k8s.volume.type", "k8s.pod.volume.type"),
    row("linux.memory.slab.state", "system.memory.linux.slab.state"),
    row("otel.library.name", "otel.scope.name"),
    row("otel.library.version", "otel.scope.version"),
    row("process.context_switch_type", "process.context_switch.type"),
    row("process.cpu.state", "cpu.mode"),
    row("process.executable.build_id.profiling", "process.executable.build_id.htlhash"),
    row("process.paging.fault_type", "system.paging.fault.type"),
    row("system.cpu.logical_number", "cpu.logical_number"),
    row("system.cpu.state", "cpu.mode"),
    row("system.device", "system.device.name"),
    row("system.network.state", "network.connection.state"),
    row("system.paging.type", "system.paging.fault.type"),
    row("system.process.status", "process.state"),
    row("system.processes.status", "process.state"),
    row("telemetry.auto.version", "telemetry.distro.version"),
    // Version control
    row("vcs.repository.change.id", "vcs.change.id"),
    row("vcs.repository.change.title", "vcs.change.title"),
    row("vcs.repository.ref.name", "vcs.ref.head.name"),
    row("vcs.repository.ref.revision", "vcs.ref.head.revision"),
    row("vcs.repository.ref.type", "vcs.ref.head.type"),
];

/// The values of an attribute that have been renamed.
pub(crate) struct Enumeration {
    /// The current name of the attribute.
    pub key: &'static str,
    /// The spellings of each value, the current one first.
    pub values: &'static [Spellings],
}

pub(super) const BROKERS: &[Spellings] = &[
    &["aws.sqs", "aws_sqs"],
    &["azure.eventgrid", "eventgrid"],
    &["azure.eventhubs", "eventhubs"],
    &["azure.servicebus", "servicebus"],
    &["gcp.pubsub", "gcp_pubsub"],
];

pub(crate) const ENUMERATIONS: &[Enumeration] = &[
    Enumeration {
        key: "aspnetcore.identity.user.update_type",
        values: &[
            &["add_or_update_passkey", "set_passkey"],
            &["increment_access_failed", "access_failed"],
            &["set_user_name", "user_name"],
            &["update_security_stamp", "security_stamp"],
        ],
    },
    Enumeration {
        key: "cloud.platform",
        values: &[
            &["azure.aks", "azure_aks"],
            &["azure.app_service", "azure_app_service"],
            &["azure.container_apps", "azure_container_apps"],
            &["azure.container_instances", "azure_container_instances"],
            &["azure.functions", "azure_functions"],
            &["azure.openshift", "azure_openshift"],
            &["azure.vm", "azure_vm"],
        ],
    },
    Enumeration { key: "cpu.mode", values: &[&["system", "kernel"]] },
    Enumeration {
        key: "db.system.name",
        values: &[
            &["actian.ingres", "ingres"],
            &["aws.dynamodb", "dynamodb"],
            &["aws.redshift", "redshift"],
            &["azure.cosmosdb", "cosmosdb"],
            &["firebirdsql", "firebird"],
            &["gcp.spanner", "spanner"],
            &["h2database", "h2"],
            &["ibm.db2", "db2"],
            &["ibm.informix", "informix"],
            &["ibm.netezza", "netezza"],
            &["intersystems.cache", "intersystems_cache", "cache"],
            &["microsoft.sql_server", "mssql"],
            &["oracle.db", "oracle"],
            &["sap.hana", "hanadb"],
            &["sap.maxdb", "maxdb"],
            &["softwareag.adabas", "adabas"],
        ],
    },
    Enumeration {
        key: "gen_ai.provider.name",
        values: &[
            &["azure.ai.inference", "az.ai.inference"],
            &["azure.ai.openai", "az.ai.openai"],
            &["gcp.gemini", "gemini"],
            &["gcp.vertex_ai", "vertex_ai"],
            &["x_ai", "xai"],
        ],
    },
    Enumeration { key: "gen_ai.token.type", values: &[&["output", "completion"]] },
    Enumeration { key: "messaging.operation.type", values: &[&["process", "deliver"], &["send", "publish"]] },
    Enumeration { key: "messaging.system.name", values: BROKERS },
    Enumeration { key: "network.protocol.version", values: &[&["2", "2.0"], &["3", "3.0"]] },
    Enumeration { key: "network.transport", values: &[&["tcp", "ip_tcp"], &["udp", "ip_udp"]] },
    Enumeration { key: "os.type", values: &[&["zos", "z_os"]] },
    Enumeration { key: "rpc.system.name", values: &[&["connectrpc", "connect_rpc"], &["dubbo", "apache_dubbo"]] },
    Enumeration { key: "v8js.resource.type", values: &[&["TCPSocketWrap", "TCPWrap"]] },
    Enumeration { key: "vcs.provider.name", values: &[&["gitea", "gittea"]] },
];
