//! `causet baseline`: manages the known violations and findings, so that only new ones fail the gate.

use crate::cli::args::{Configuration, Fields, Global, Reporting};
use crate::cli::notes::note_formatted;
use crate::cli::output::{complain, print};
use crate::cli::{exit, limits};
use causet_analyses::compare::structure::{
    Conflicts, HandlerRun, MergedFile, StructureFile, StructureSnapshot, TestRuns,
};
use causet_pipeline::plan::Plan;
use causet_pipeline::{Inputs, OutputFile, kept, quoted};
use causet_render::{self as report, Look};
use causet_report::outcome::InputError;
use causet_report::units::counted;
use causet_traces::calls::Family;
use causet_traces::store::SpanStore;
use clap::Subcommand;

#[derive(Clone, Debug, Subcommand)]
pub(in crate::cli) enum What {
    /// Create causet-baseline.json with all current violations and findings
    #[command(before_help = "Examples:
  causet baseline write")]
    Write(Common),
    /// Remove entries that are fixed; with --accept-new, add new violations and findings
    #[command(before_help = "Examples:
  causet baseline update
  causet baseline update --accept-new")]
    Update {
        #[command(flatten)]
        common: Common,
        /// Add new violations and findings
        #[arg(long)]
        accept_new: bool,
    },
    /// Remove entries that are fixed
    #[command(before_help = "Examples:
  causet baseline prune")]
    Prune(Common),
    /// Snapshot the calls of each test or handler in causet-structure.txt, or accept their changes
    #[command(before_help = "Examples:
  causet gate --run -- pytest; causet baseline structure
  causet baseline structure --prune")]
    Structure {
        #[command(flatten)]
        common: Common,
        /// Remove the tests or handlers that don't occur in these traces
        #[arg(long)]
        prune: bool,
    },
}

#[derive(Clone, Debug, clap::Args)]
pub(in crate::cli) struct Common {
    /// Traces and histories to use instead of the inputs in causet.toml; if it has none, the traces of the last `gate
    /// --run`
    #[arg(value_name = "INPUT")]
    inputs: Vec<String>,
    #[command(flatten)]
    configuration: Configuration,
    #[command(flatten)]
    fields: Fields,
}

impl Common {
    /// The traces of the last run stand in for a configuration, or for traces that it names and that do not exist.
    fn plan(&self) -> Result<Plan, Vec<InputError>> {
        let last_run = kept::last_run();
        let mut plan = match (self.configuration.load(), self.inputs.first().or(last_run.as_ref())) {
            (Ok(None), Some(traces)) => super::init::default_plan(traces)?,
            _ => self.configuration.plan()?,
        };

        if let Some(store) =
            last_run.filter(|_| self.inputs.is_empty() && plan.wants_traces() && !plan.has_own_traces())
        {
            crate::cli::notes::note(&format!("the inputs of [traces] do not exist; using {store}"));
            plan.use_traces(&store);
        }
        self.fields.apply(&mut plan.loaded);
        Ok(Plan { writes_baseline: true, ..plan })
    }
}

pub(in crate::cli) fn run(what: &What, global: &Global) -> Result<u8, String> {
    let (common, accept) = match what {
        What::Write(common) => (common, true),
        What::Update { common, accept_new } => (common, *accept_new),
        What::Prune(common) => (common, false),
        What::Structure { common, prune } => {
            return Ok(accept_structure(common, *prune, global).unwrap_or_else(|errors| {
                errors.iter().for_each(|error| complain(&error.to_string()));
                exit::USAGE
            }));
        }
    };
    let plan = match common.plan() {
        Ok(plan) => plan,
        Err(errors) => {
            errors.iter().for_each(|error| complain(&error.to_string()));
            return Ok(exit::USAGE);
        }
    };
    let path = plan.baseline_path().display().to_string();
    let config =
        common.configuration.config.iter().map(|file| format!(" --config {}", quoted(&file.to_string_lossy())));
    let same: String = common.inputs.iter().map(|input| format!(" {}", quoted(input))).chain(config).collect();
    match (what, &plan.baseline) {
        (What::Write(_), Some(_)) => return Err(format!("{path} already exists; use `causet baseline update{same}`")),
        (What::Update { .. } | What::Prune(_), None) => {
            return Err(format!("{path} does not exist; `causet baseline write{same}` creates it"));
        }
        _ => {}
    }
    let inputs = Inputs::new(&common.inputs);
    let report = limits::within(global, emergency, |context| {
        let mut report = causet_pipeline::gate(&plan, &inputs, context);
        context.privacy().conceal(&mut report);
        report
    });
    if !report.is_conclusive() {
        report.errors.iter().for_each(|error| complain(&error.to_string()));
        let text = report::by_id("text").map(|text| text.render(&report, &Look::default()));
        note_formatted(&text.unwrap_or_default());
        complain("the baseline is unchanged, because not everything could be checked");
        let code = exit::code(&report, &Reporting::default());
        return Ok(if code == 1 { 3 } else { code });
    }
    let update = plan.update_baseline(&report, accept).map_err(|error| format!("{path}: {error}"))?;
    let (mut text, mut code) = (String::new(), 0);
    for narrowing in &update.narrowed {
        put!(text, "narrowed {}", narrowing.group.show());
        for entry in &narrowing.kept {
            put!(text, "  kept {}", entry.place);
        }
    }
    if !matches!(what, What::Prune(_)) {
        for entry in &update.new {
            put!(text, "{} {}", if accept { "+" } else { "! new:" }, entry.show());
        }
        if !accept && !update.new.is_empty() {
            put!(text, "fix what is new, or add it with --accept-new");
            code = 1;
        }
    }
    update.gone.iter().for_each(|entry| {
        put!(text, "- {}", entry.show());
    });
    put!(text, "{path}: {} known", update.entries);
    if accept && let Some(advice) = causet_gate::advice::for_new_entries(&update.new, &report) {
        text += &format!("\n{advice}");
    }
    Ok(code.max(print(&text)))
}

fn emergency(_kind: &str, detail: &str) -> u8 {
    complain(detail);
    exit::INCONCLUSIVE
}

fn accept_structure(common: &Common, prunes: bool, global: &Global) -> Result<u8, Vec<InputError>> {
    let plan = common.plan()?;
    let path = plan.structure_path().display().to_string();
    let committed = plan.structure().map_err(|error| vec![error])?;

    let accepted = limits::within(global, emergency, |context| {
        plan.read_whole(&common.inputs, context).map(|spans| {
            let store = &*spans.repaired().store;
            let family = &Family::new(store);
            let MergedFile { file, conflicts } = committed.unwrap_or_else(|| {
                let file = match TestRuns::new(store, family).tests() {
                    0 => StructureFile::ByHandler(StructureSnapshot::default()),
                    _ => StructureFile::ByTest(TestRuns::default()),
                };
                MergedFile { file, conflicts: Conflicts::default() }
            });

            let update = Update { store, family, routes: plan.loaded.config.spans.routes(), conflicts, prunes };
            match file {
                StructureFile::ByHandler(snapshot) => update.handlers(snapshot),
                StructureFile::ByTest(known) => update.tests(known),
            }
        })
    })?;

    let Accepted { file, lines, contents } = match accepted {
        Ok(accepted) => accepted,
        Err(Refusal { code, reason }) => {
            complain(&format!("{path} is unchanged, because {reason}"));
            return Ok(code);
        }
    };
    if let Err(error) = OutputFile::write(&plan.structure_path(), file.to_string().as_bytes()) {
        return Err(vec![InputError { path, position: None, message: error.to_string() }]);
    }

    let mut text = String::new();
    for line in lines {
        put!(text, "{line}");
    }
    put!(text, "{path}: {contents}");
    Ok(print(&text))
}

/// A file that agrees with a run.
struct Accepted {
    file: StructureFile,
    /// What has changed.
    lines: Vec<String>,
    /// `12 handlers`.
    contents: String,
}

struct Refusal {
    code: u8,
    reason: String,
}

/// A run that the file is to agree with.
struct Update<'a> {
    store: &'a SpanStore,
    family: &'a Family,
    routes: &'a [String],
    conflicts: Conflicts,
    prunes: bool,
}

impl Update<'_> {
    /// A line for each conflict of a merge. Only a recording can settle one.
    fn mended(&self, has_run: impl Fn(&str) -> bool) -> Result<Vec<String>, Refusal> {
        if let Some(name) = self.conflicts.names.iter().find(|name| !self.prunes && !has_run(name)) {
            let reason =
                format!("it has a conflict about {name}, which did not run; run it, or remove it with --prune");
            return Err(Refusal { code: exit::INCONCLUSIVE, reason });
        }
        Ok(self.conflicts.names.iter().map(|name| format!("mended the conflict about {name}")).collect())
    }

    fn handlers(&self, mut snapshot: StructureSnapshot) -> Result<Accepted, Refusal> {
        let mut run = HandlerRun::new(&snapshot, self.routes);
        run.add(self.store, self.family);
        let run = &run.named_as_in(&snapshot);

        let mut lines = self.mended(|handler| !snapshot.unvisited(run).contains(&handler))?;
        lines.extend(snapshot.accept(run, self.prunes));
        let unvisited = snapshot.unvisited(run);
        if unvisited.len() == snapshot.handlers() {
            return Err(Refusal { code: 4, reason: "the traces have no successful request".to_owned() });
        }
        if !unvisited.is_empty() {
            lines.push(format!("not visited, and kept without --prune: {}", unvisited.join(", ")));
        }

        let contents = counted(snapshot.handlers() as u64, "handler");
        Ok(Accepted { file: StructureFile::ByHandler(snapshot), lines, contents })
    }

    fn tests(&self, mut known: TestRuns) -> Result<Accepted, Refusal> {
        let run = TestRuns::new(self.store, self.family);
        if run.tests() == 0 {
            return Err(Refusal { code: 4, reason: "no request names its test".to_owned() });
        }
        if let Some(test) = run.incomplete_test() {
            return Err(Refusal { code: exit::INCONCLUSIVE, reason: format!("a trace of {test} lacks a span") });
        }

        let mut lines = self.mended(|test| run.has_test(test))?;
        let comparable = known.read_run(self.store, self.family);
        let comparison = known.compare(&comparable);
        let titles = comparison.changes.into_iter().map(|change| change.title);
        lines.extend(titles.chain(known.new_errors(&comparable)).map(|title| format!("accepted: {title}")));
        if comparison.absent_tests > 0 {
            let fate = if self.prunes { "removed" } else { "kept without --prune" };
            lines.push(format!("not run, and {fate}: {}", counted(comparison.absent_tests, "test")));
        }

        known.accept(run, self.prunes);
        Ok(Accepted { contents: counted(known.tests() as u64, "test"), file: StructureFile::ByTest(known), lines })
    }
}
