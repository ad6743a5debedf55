//! The topics of the manual that `causet explain` prints too: the pages of `docs/reference/`, and some sections.
//!
//! A released id never goes away. If its page is merged into another, it opens that page, and names its section.

pub(super) struct Topic {
    pub id: &'static str,
    /// The path of the page in the repository.
    pub path: &'static str,
    /// The heading of the topic, if it is only a section of the page.
    pub section: Option<&'static str>,
    /// The whole page, in Markdown. Its first line is its title.
    pub text: &'static str,
}

macro_rules! topic {
    (@ $id:literal, $path:expr, $section:expr) => {
        Topic { id: $id, path: $path, section: $section, text: include_str!(concat!("../../", $path)) }
    };
    ($id:literal) => {
        topic!(@ $id, concat!("docs/reference/", $id, ".md"), None)
    };
    ($id:literal in $path:literal) => {
        topic!(@ $id, $path, None)
    };
    ($id:literal in $path:literal, $section:literal) => {
        topic!(@ $id, $path, Some($section))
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
    topic!("comparisons" in "docs/reference/by-test.md", "What `diff` compares"),
    topic!("connections"),
    topic!("coverage"),
    topic!("etcd-robustness"),
    topic!("extract"),
    topic!("gate-run"),
    topic!("certificates"),
    topic!("hard-histories"),
    topic!("html-limits" in "docs/report.md", "What the report omits"),
    topic!("jepsen"),
    topic!("json-ids"),
    topic!("live-analysis" in "docs/collector.md", "Which traces are analyzed, and when"),
    topic!("live-check"),
    topic!("logs"),
    topic!("maelstrom-details" in "docs/maelstrom.md", "Services and differences"),
    topic!("mcp"),
    topic!("mechanisms"),
    topic!("model-protocol"),
    topic!("power-loss"),
    topic!("private-values"),
    topic!("probe-details"),
    topic!("provoke"),
    topic!("provoke-tests"),
    topic!("python-models"),
    topic!("query-rules" in "docs/reference/search.md", "Rules of `query`"),
    topic!("races"),
    topic!("recorders"),
    topic!("recording-races"),
    topic!("repairs"),
    topic!("report-ids"),
    topic!("results"),
    topic!("rules-by-key"),
    topic!("run-details"),
    topic!("schedules" in "docs/reference/run-details.md", "Shrinking and replaying a run"),
    topic!("search"),
    topic!("selections"),
    topic!("serve-commands"),
    topic!("serve-data"),
    topic!("size-limits"),
    topic!("span-tables"),
    topic!("spark-details" in "docs/spark.md", "What differs from one machine"),
    topic!("structure" in "docs/reference/by-test.md", "The structure of handlers"),
    topic!("text-inputs" in "docs/formats.md", "Text from terminals, CI and Windows"),
    topic!("trace-terms"),
    topic!("undecided-spans" in "docs/reference/span-tables.md", "Undecided spans"),
    topic!("unread-fields"),
    topic!("upgrading" in "CHANGELOG.md"),
    topic!("why-inputs"),
];
