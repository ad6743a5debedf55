//! The variables that make an SDK send all spans to the receiver, and soon. Their names are those of OpenTelemetry's
//! "Environment Variable Specification" and "OTLP Exporter".

use crate::cli::job::variable;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::process::Command;

const SAMPLER: &str = "OTEL_TRACES_SAMPLER";

/// Other values would keep spans from the gate.
const REQUIRED: [(&str, &str); 4] = [
    ("OTEL_SDK_DISABLED", "false"),
    ("OTEL_TRACES_EXPORTER", "otlp"),
    ("OTEL_BSP_SCHEDULE_DELAY", "100"),
    ("OTEL_BLRP_SCHEDULE_DELAY", "100"),
];

/// The user's values are kept.
const DEFAULTS: [(&str, &str); 5] = [
    // The receiver also understands gRPC and JSON on the same port.
    ("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf"),
    // A full queue drops spans, and a test fills the usual 2,048 places quickly.
    ("OTEL_BSP_MAX_QUEUE_SIZE", "65536"),
    // A batch has a link for each message, and the usual limit is 128.
    ("OTEL_SPAN_LINK_COUNT_LIMIT", "65536"),
    ("OTEL_METRICS_EXPORTER", "none"),
    // The other detectors of Node.js ask the metadata services of clouds.
    ("OTEL_NODE_RESOURCE_DETECTORS", "env,host,os,process,serviceinstance,container"),
];

/// These have precedence over the general endpoint.
const REMOVED: [&str; 2] = ["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_EXPORTER_OTLP_LOGS_ENDPOINT"];

pub(super) fn export_to(mut receiver: SocketAddr, has_recorder: bool, command: &mut Command) {
    if receiver.ip().is_unspecified() {
        receiver.set_ip(if receiver.is_ipv4() { Ipv4Addr::LOCALHOST.into() } else { Ipv6Addr::LOCALHOST.into() });
    }
    command.env("OTEL_EXPORTER_OTLP_ENDPOINT", format!("http://{receiver}"));

    // `always_on` keeps the children of a request that was not sampled, as broken traces. Older configurations may rely on it.
    let follows_parents = has_recorder && variable(SAMPLER).as_deref() != Some("always_on");
    command.env(SAMPLER, if follows_parents { "parentbased_always_on" } else { "always_on" });

    command.envs(REQUIRED);
    command.envs(DEFAULTS.into_iter().filter(|(name, _)| variable(name).is_none()));
    for name in REMOVED {
        command.env_remove(name);
    }

    crate::cli::job::bypass_proxy(command, &receiver.ip().to_string());
}
