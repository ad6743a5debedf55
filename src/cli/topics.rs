//! The topics of the reference: pages of `docs/reference/` that `causet explain` prints too.

/// A page of Markdown whose first line is its title.
pub(super) struct Topic {
    pub id: &'static str,
    pub text: &'static str,
}

macro_rules! topic {
    ($id:literal) => {
        Topic { id: $id, text: include_str!(concat!("../../docs/reference/", $id, ".md")) }
    };
}

pub(super) static ALL: &[Topic] = &[
    topic!("backends"),
    topic!("blame"),
    topic!("by-test"),
    topic!("causal-order"),
    topic!("cause-search"),
    topic!("client-file"),
    topic!("cluster-file"),
    topic!("collector-requests"),
    topic!("collector-store"),
    topic!("comparisons"),
    topic!("connections"),
    topic!("coverage"),
    topic!("etcd-robustness"),
    topic!("extract"),
    topic!("gate-run"),
    topic!("hard-histories"),
    topic!("html-limits"),
    topic!("jepsen"),
    topic!("json-ids"),
    topic!("live-analysis"),
    topic!("logs"),
    topic!("maelstrom-details"),
    topic!("mcp"),
    topic!("mechanisms"),
    topic!("model-protocol"),
    topic!("power-loss"),
    topic!("private-values"),
    topic!("probe-details"),
    topic!("provoke"),
    topic!("python-models"),
    topic!("query-rules"),
    topic!("races"),
    topic!("recorders"),
    topic!("recording-races"),
    topic!("repairs"),
    topic!("report-ids"),
    topic!("results"),
    topic!("rules-by-key"),
    topic!("run-details"),
    topic!("schedules"),
    topic!("search"),
    topic!("selections"),
    topic!("serve-commands"),
    topic!("serve-data"),
    topic!("size-limits"),
    topic!("span-tables"),
    topic!("spark-details"),
    topic!("structure"),
    topic!("text-inputs"),
    topic!("trace-terms"),
    topic!("undecided-spans"),
    topic!("unread-fields"),
    topic!("upgrading"),
    topic!("why-inputs"),
];
