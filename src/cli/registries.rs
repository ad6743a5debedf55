//! All registries, for `list`, `explain` and completions.

use super::topics::{self, Topic};
use causet_analyses::compare::structure::STRUCTURE_CHANGE;
use causet_analyses::detect::{self, Detector, Threshold};
use causet_analyses::root_cause;
use causet_checkers::models::ModelEntry;
use causet_formats as formats;
use causet_render as report;
use causet_report::registry::Entry;
use causet_systems::algorithms;
use causet_systems::node::{Mutant, SystemInfo};
use causet_systems::sim::faults::{self, Fault};
use causet_traces::extract;
use std::fmt::Write;

pub(in crate::cli) struct Registry {
    pub id: &'static str,
    pub summary: &'static str,
    pub pages: fn() -> Vec<Page>,
}

/// An entry, as `list` and `explain` show it.
pub(in crate::cli) struct Page {
    pub id: &'static str,
    pub summary: &'static str,
    /// Markdown, with a title.
    pub text: String,
    /// Further fields of the entry in the JSON list, beside id and summary.
    pub more: Vec<(&'static str, &'static str)>,
}

impl Page {
    /// The id; of a known bug, with its system: several systems have a `half-majority`.
    pub fn path(&self) -> String {
        let system = self.more.iter().find(|(name, _)| *name == "system");
        system.map_or_else(|| self.id.to_owned(), |(_, system)| format!("{system}/{}", self.id))
    }
}

pub(in crate::cli) const ALL: [Registry; 11] = [
    Registry {
        id: "formats",
        summary: "file formats of traces and histories",
        pages: || formats::ALL.iter().map(|format| page(&format.entry, "")).collect(),
    },
    Registry {
        id: "models",
        summary: "data types that a history can be checked against",
        pages: || causet_checkers::models::all().iter().map(|model| model_page(model)).collect(),
    },
    Registry {
        id: "properties",
        summary: "consistency and isolation levels",
        pages: || properties().map(|entry| page(&entry, "")).collect(),
    },
    Registry {
        id: "systems",
        summary: "the built-in algorithms",
        pages: || algorithms::ALL.iter().map(|system| system_page(system.about())).collect(),
    },
    Registry {
        id: "mutants",
        summary: "their seeded bugs",
        pages: || mutants().map(|(system, mutant)| mutant_page(system, mutant)).collect(),
    },
    Registry {
        id: "faults",
        summary: "what the simulator can inject",
        pages: || faults::known().map(fault_page).collect(),
    },
    Registry {
        id: "detectors",
        summary: "problem patterns that `analyze` finds in traces",
        pages: || detect::ALL.iter().map(detector_page).collect(),
    },
    Registry {
        id: "rankers",
        summary: "the evidence for root causes",
        pages: || {
            root_cause::RANKERS
                .iter()
                .chain([
                    &root_cause::FINDING,
                    &root_cause::PASSING,
                    &detect::FAULTY_SERVER,
                    &detect::OUTAGE,
                    &STRUCTURE_CHANGE,
                ])
                .map(|entry| page(entry, ""))
                .collect()
        },
    },
    Registry {
        id: "rule-sets",
        summary: "rules that turn spans into operations",
        pages: || extract::RULE_SETS.iter().map(|set| page(&set.entry, "")).collect(),
    },
    Registry {
        id: "reports",
        summary: "formats of --report",
        pages: || report::ALL.iter().map(|renderer| page(&renderer.entry, "")).collect(),
    },
    Registry {
        id: "topics",
        summary: "pages of the manual that `explain` prints",
        pages: || topics::ALL.iter().map(topic_page).collect(),
    },
];

/// Descriptions of the rules that results and findings refer to.
pub(in crate::cli) fn rules() -> Vec<Entry> {
    properties()
        .chain(detect::ALL.iter().map(|detector| detector.entry))
        .chain([root_cause::FINDING, root_cause::PASSING, detect::FAULTY_SERVER, detect::OUTAGE, STRUCTURE_CHANGE])
        .collect()
}

fn properties() -> impl Iterator<Item = Entry> {
    causet_checkers::properties::all().iter().map(|property| Entry {
        id: property.id,
        summary: property.summary,
        documentation: property.documentation,
        example: "",
    })
}

fn page(entry: &Entry, details: &str) -> Page {
    let mut text = titled(entry.id, entry.documentation) + details;
    if !entry.example.is_empty() {
        let _ = write!(text, "\n## Example\n\n{}", indent(entry.example));
    }
    Page { id: entry.id, summary: entry.summary, text, more: Vec::new() }
}

fn detector_page(detector: &Detector) -> Page {
    let mut text = "\n## Thresholds (`--threshold DETECTOR.NAME=NUMBER`)\n\n".to_owned();
    for Threshold { name, default, unit, summary } in detector.thresholds {
        put!(text, "- `{}.{name}`: {summary} (default: {default} {unit})", detector.entry.id);
    }
    page(&detector.entry, &text)
}

fn model_page(model: &ModelEntry) -> Page {
    let mut text = titled(model.id, model.documentation);
    text.push_str("\n## Operations\n\n");
    for function in model.functions {
        put!(text, "- `{}` {}", function.name, function.shape);
    }
    if !model.options.is_empty() {
        text.push_str("\n## Options (`--model-option NAME=VALUE`)\n\n");
        for option in model.options {
            put!(text, "- `{}`: {} (default: {})", option.name, option.summary, option.default);
        }
    }
    let _ = write!(text, "\n## Example, in `jsonl`: {}\n\n{}", model.example.verdict, indent(model.example.history));
    Page { id: model.id, summary: model.summary, text, more: Vec::new() }
}

pub(super) fn mutants() -> impl Iterator<Item = (&'static str, &'static Mutant)> {
    algorithms::ALL.iter().flat_map(|system| {
        let about = system.about();
        about.mutants.iter().map(|mutant| (about.entry.id, *mutant))
    })
}

fn system_page(about: &SystemInfo) -> Page {
    let mut text = String::new();
    put!(text, "\nFollows {}.", about.paper);
    for promise in about.promises {
        let level = promise.level.map_or_else(String::new, |level| format!(" for operations of level `{level}`"));
        put!(text, "\nPromises{level}: {}, of the model `{}`.", promise.property, promise.model);
    }
    for (role, meaning) in about.roles {
        put!(text, "\nRole `{role}`: {meaning}. Faults can aim at it: `--faults crash@{role}`.");
    }
    put!(text, "\nTolerates: {}.", about.tolerates.join(", "));
    let mut list = |title: &str, lines: Vec<String>| {
        if !lines.is_empty() {
            let _ = write!(text, "\n## {title}\n\n{}", lines.concat());
        }
    };
    let knob = |knob: &causet_systems::node::SystemOption| {
        format!("- `{}`: {} (default: {})\n", knob.name, knob.summary, knob.default)
    };
    list("Options (`--option NAME=VALUE`)", about.options.iter().map(knob).collect());
    let workload = |of: &causet_systems::node::Workload| format!("- `{}`: {}\n", of.id, of.summary);
    list("Workloads (`--workload ID`)", about.workloads.iter().map(workload).collect());
    let invariant = |(name, meaning): &(&str, &str)| format!("- `{name}`: {meaning}\n");
    let everywhere = &(causet_systems::node::PANIC, "no step of a node panics");
    list("Invariants", about.invariants.iter().chain([everywhere]).map(invariant).collect());
    let mutant = |mutant: &&Mutant| format!("- `{}`: {}\n", mutant.id, mutant.summary);
    list("Seeded bugs (`--mutant ID`)", about.mutants.iter().map(mutant).collect());
    page(&about.entry, &text)
}

fn mutant_page(system: &'static str, mutant: &'static Mutant) -> Page {
    let Mutant { id, summary, rule, anomaly, source, witness } = mutant;
    let text = format!(
        "# {id} ({system})\n\n{summary}.\n\n- Breaks the rule: {rule}\n- What goes wrong: {anomaly}\n- Source: {source}\n\n\
         ## Example\n\n    causet play {system}/{id}\n\n\
         `causet mutants {system} --mutant {id}` looks for random runs that reveal it.\n\n\
         ## What `causet play` runs\n\n{}",
        indent(witness)
    );
    Page { id, summary, text, more: vec![("system", system), ("rule", rule), ("anomaly", anomaly), ("source", source)] }
}

fn fault_page(fault: &Fault) -> Page {
    let knob = fault.knob;
    let mut page = page(&fault.entry, "");
    let (low, high) = knob.range;
    let line = format!(
        "\n## Parameter (`--faults ID=NUMBER`)\n\n{}: from {low} to {high} (default: {}).\n",
        knob.meaning, knob.default
    );
    page.text.push_str(&line);
    page.more.push(("knob", knob.meaning));
    page
}

fn topic_page(topic: &Topic) -> Page {
    let Topic { id, path, section, text } = *topic;
    let title = text.lines().next().unwrap_or_default().trim_start_matches("# ");
    let place = section.map_or_else(String::new, |heading| format!(", and `{id}` is its section \"{heading}\""));
    let text = format!("{text}\nThis page is {path}{place}; `causet list topics` lists the others.\n");
    Page { id, summary: section.unwrap_or(title), text, more: vec![("page", path)] }
}

/// The documentation, with a title added if it has none.
fn titled(id: &str, documentation: &str) -> String {
    let title = if documentation.starts_with("# ") { String::new() } else { format!("# {id}\n\n") };
    format!("{title}{}\n", documentation.trim())
}

fn indent(text: &str) -> String {
    text.trim_end().lines().map(|line| format!("    {line}\n")).collect()
}
