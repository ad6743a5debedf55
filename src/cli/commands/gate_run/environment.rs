//! The variables that make an SDK send all spans to the receiver, and soon. Their names are those of OpenTelemetry's
//! "Environment Variable Specification" and "OTLP Exporter".

use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::process::Command;

/// Other values would keep spans from the gate.
const REQUIRED: [(&str, &str); 5] = [
    ("OTEL_SDK_DISABLED", "false"),
    ("OTEL_TRACES_EXPORTER", "otlp"),
    ("OTEL_TRACES_SAMPLER", "always_on"),
    ("OTEL_BSP_SCHEDULE_DELAY", "100"),
    ("OTEL_BLRP_SCHEDULE_DELAY", "100"),
];

/// The user's values are kept.
const DEFAULTS: [(&str, &str); 3] = [
    // The receiver also understands gRPC and JSON on the same port.
    ("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf"),
    // A full queue drops spans, and a test fills the usual 2,048 places quickly.
    ("OTEL_BSP_MAX_QUEUE_SIZE", "65536"),
    ("OTEL_METRICS_EXPORTER", "none"),
];

/// These have precedence over the general endpoint.
const REMOVED: [&str; 2] = ["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_EXPORTER_OTLP_LOGS_ENDPOINT"];

pub(super) fn export_to(mut receiver: SocketAddr, command: &mut Command) {
    if receiver.ip().is_unspecified() {
        receiver.set_ip(if receiver.is_ipv4() { Ipv4Addr::LOCALHOST.into() } else { Ipv6Addr::LOCALHOST.into() });
    }
    command.env("OTEL_EXPORTER_OTLP_ENDPOINT", format!("http://{receiver}"));

    command.envs(REQUIRED);
    command.envs(DEFAULTS.into_iter().filter(|(name, _)| variable(name).is_none()));
    for name in REMOVED {
        command.env_remove(name);
    }

    crate::cli::job::bypass_proxy(command, &receiver.ip().to_string());
}

/// An empty variable counts as unset.
fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}
