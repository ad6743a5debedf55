//! The topics of the manual that `causet explain` prints too: its pages, and sections of them.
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

impl Topic {
    /// The lines from its heading up to that of the next topic, so that no line belongs to two topics.
    pub(super) fn own_lines(&self) -> impl Iterator<Item = &'static str> {
        let others: Vec<&Self> = ALL.iter().filter(|other| other.path == self.path && other.id != self.id).collect();
        let lines = self.text.lines().skip_while(|line| self.section.is_some() && !self.begins_at(line));
        lines.take_while(move |line| !others.iter().any(|other| other.begins_at(line)))
    }

    fn begins_at(&self, line: &str) -> bool {
        line.starts_with('#') && self.section == Some(line.trim_start_matches(['#', ' ']))
    }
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
    topic!("accuracy"),
    topic!("backends" in "docs/reference/trace-sources.md", "Jaeger, Tempo and Zipkin"),
    topic!("blame" in "docs/how-it-works/incidents.md", "Symptoms and causes"),
    topic!("by-test"),
    topic!("causal-order" in "docs/how-it-works/causal-graph.md", "Edges"),
    topic!("cause-search" in "docs/how-it-works/incidents.md", "Root cause analysis"),
    topic!("causet.toml" in "docs/reference/configuration.md"),
    topic!("certificates" in "docs/reference/histories.md", "Witnesses and counterexamples"),
    topic!("client-file" in "docs/reference/cluster-files.md", "The client file"),
    topic!("cluster-file" in "docs/reference/cluster-files.md", "Cluster file keys"),
    topic!("cluster-files"),
    topic!("collector"),
    topic!("collector-requests" in "docs/reference/collector.md", "Requests and responses"),
    topic!("collector-store" in "docs/reference/collector.md", "The store"),
    topic!("comparisons" in "docs/reference/by-test.md", "What `diff` compares"),
    topic!("compatibility"),
    topic!("concepts" in "docs/guide/concepts.md"),
    topic!("connections" in "docs/reference/fault-injection.md", "Database connections"),
    topic!("coverage" in "docs/reference/fault-injection.md", "Coverage"),
    topic!("custom-models"),
    topic!("etcd-robustness" in "docs/reference/jepsen.md", "etcd robustness tests"),
    topic!("expectations"),
    topic!("explanations"),
    topic!("extract"),
    topic!("fault-injection"),
    topic!("formats"),
    topic!("gate-run" in "docs/reference/gating.md", "Gating a test command"),
    topic!("gating"),
    topic!("hard-histories" in "docs/how-it-works/linearizability.md", "Hard histories"),
    topic!("histories"),
    topic!("html-limits" in "docs/reference/html-report.md", "What the report omits"),
    topic!("html-report"),
    topic!("installation"),
    topic!("jepsen"),
    topic!("json-ids"),
    topic!("large-inputs"),
    topic!("levels" in "docs/reference/histories.md", "A level for each operation"),
    topic!("library"),
    topic!("limits"),
    topic!("live-analysis" in "docs/reference/collector.md", "Live analysis"),
    topic!("live-check"),
    topic!("lockstep"),
    topic!("logs" in "docs/reference/trace-analysis.md", "Logs"),
    topic!("maelstrom-details" in "docs/reference/fault-injection.md", "Maelstrom programs"),
    topic!("mapping"),
    topic!("mcp" in "docs/reference/search.md", "MCP server"),
    topic!("mechanisms" in "docs/reference/explanations.md", "Mechanisms"),
    topic!("model-protocol" in "docs/reference/custom-models.md", "The model protocol"),
    topic!("performance"),
    topic!("power-loss" in "docs/reference/fault-injection.md", "Power loss"),
    topic!("private-values" in "docs/reference/html-report.md", "Redaction"),
    topic!("probe-details" in "docs/reference/fault-injection.md", "Probing a database"),
    topic!("provoke"),
    topic!("provoke-tests"),
    topic!("python-models" in "docs/reference/custom-models.md", "Python models"),
    topic!("query-rules" in "docs/reference/search.md", "Query rules"),
    topic!("races"),
    topic!("recorders"),
    topic!("recording-races" in "docs/reference/races.md", "Recording SQL parameters and commits"),
    topic!("repairs" in "docs/reference/trace-analysis.md", "Repairs"),
    topic!("replies-and-clocks"),
    topic!("report-ids"),
    topic!("results" in "docs/reference/histories.md", "Operation results"),
    topic!("rules-by-key" in "docs/reference/expectations.md", "Rules by key"),
    topic!("run-details" in "docs/reference/fault-injection.md", "Runs"),
    topic!("schedules" in "docs/reference/fault-injection.md", "Shrinking and replaying a run"),
    topic!("search"),
    topic!("selections" in "docs/reference/histories.md", "Range queries and predicates"),
    topic!("serve-commands" in "docs/reference/servers.md", "Commands"),
    topic!("serve-data" in "docs/reference/servers.md", "The data directory"),
    topic!("servers"),
    topic!("simulation"),
    topic!("size-limits" in "docs/reference/limits.md", "Size limits"),
    topic!("span-tables" in "docs/reference/formats.md", "Span tables"),
    topic!("spark-details" in "docs/reference/large-inputs.md", "Apache Spark"),
    topic!("structure" in "docs/reference/by-test.md", "Handler structure"),
    topic!("text-inputs" in "docs/reference/formats.md", "Text from terminals, CI and Windows"),
    topic!("trace-analysis"),
    topic!("trace-sources"),
    topic!("trace-terms" in "docs/reference/trace-analysis.md", "Terms"),
    topic!("troubleshooting" in "docs/guide/troubleshooting.md"),
    topic!("undecided-spans" in "docs/reference/formats.md", "Undecided spans"),
    topic!("unread-fields" in "docs/reference/mapping.md", "Unrecognized fields"),
    topic!("upgrading" in "CHANGELOG.md"),
    topic!("vector-clocks" in "docs/how-it-works/causal-graph.md"),
    topic!("wgl" in "docs/how-it-works/linearizability.md"),
    topic!("why-inputs" in "docs/reference/explanations.md", "Inputs"),
];
