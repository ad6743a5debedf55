//! What a Jepsen or Maelstrom workload promises: its model, its initial state and its properties.
//!
//! The operations decide the model. The names of the run break ties, and its options give the isolation level.

use crate::CheckOptions;
use crate::inputs::read::Origin;
use causet_checkers::history::{History, Status, Value};
use causet_checkers::isolation::LEVELS;
use causet_checkers::{OpenStart, Query, QueryError, prepare, properties};
use causet_formats::input::jepsen_run::JepsenRun;

/// Maelstrom's workloads, which are also the names of its tests, with their models.
const MAELSTROM: [(&str, &str); 10] = [
    ("broadcast", "broadcast"),
    ("echo", "echo"),
    ("g-counter", "counter"),
    ("g-set", "g-set"),
    ("kafka", "kafka"),
    ("lin-kv", "cas-register"),
    ("pn-counter", "pn-counter"),
    ("txn-list-append", "list-append"),
    ("txn-rw-register", "multi-register"),
    ("unique-ids", "unique-ids"),
];

/// Models, under their names here or in elle-cli, that are only used for one promise.
const PROMISES: [(&str, &str); 6] = [
    ("broadcast", "durable"),
    ("kafka", "ordered-delivery"),
    ("set-full", "durable"),
    ("queue", "durable"),
    ("total-queue", "durable"),
    ("long-fork", "snapshot-isolation"),
];

/// The options with which tests are told which level to expect, the most direct one first.
const LEVEL_OPTIONS: [&str; 4] = ["consistency-models", "expected-consistency-model", "consistency-model", "isolation"];

/// How to check a history, as far as the user left that open.
#[derive(Clone, Debug, Default)]
pub(crate) struct Workload {
    pub(crate) model: Option<String>,
    /// Options of the model, besides those of the user.
    pub(crate) options: Vec<(String, Value)>,
    /// Whether the model's initial state is the one that the test began with.
    pub(crate) start_is_known: bool,
    /// Empty if the workload does not decide them.
    pub(crate) properties: Vec<String>,
    pub(crate) assumptions: Vec<String>,
    pub(crate) warnings: Vec<String>,
}

impl Workload {
    /// `chooses_properties`: whether the user named none.
    pub(crate) fn of(
        history: &History,
        origin: Option<&Origin>,
        given: &CheckOptions,
        chooses_properties: bool,
    ) -> Self {
        let mut workload = origin.map(|origin| Self::of_run(history, &origin.run, given)).unwrap_or_default();
        let promised = std::mem::take(&mut workload.properties);
        if !chooses_properties {
            return workload;
        }
        let model = given.model.as_deref().or_else(|| model_by_names(history));
        let own = PROMISES.iter().find(|(name, _)| Some(*name) == model);
        let whole_run = origin.filter(|origin| origin.is_whole_run && !promised.is_empty());
        if let Some(origin) = whole_run.filter(|_| own.is_none() || given.model.is_none()) {
            workload.properties = promised;
            workload.describe(&origin.run);
            workload.warnings.extend(missed_availability(history, &origin.run));
            if workload.model.as_deref() == Some("bank")
                && given.model_options.iter().all(|option| option.0 != "balances")
            {
                workload.expect_total(&origin.run);
            }
        } else if let Some((model, property)) = own {
            workload.properties = vec![(*property).to_owned()];
            workload.assumptions.push(format!("the workload {model} promises {property}"));
        } else if let Some(first) =
            promised.first().filter(|first| !matches!(&***first, "linearizable" | "strict-serializable"))
        {
            workload
                .warnings
                .push(format!("the run promises {first}; name its directory, and not its history, to check that"));
        }
        workload
    }

    fn of_run(history: &History, run: &JepsenRun, given: &CheckOptions) -> Self {
        let Some(model) = model(history, run, given) else { return Self::default() };
        // A bank test begins with balances of its own choice.
        let mut workload = Self { model: Some(model.to_owned()), start_is_known: model != "bank", ..Self::default() };
        // Jepsen's checkers pass over the results that their workload does not define.
        workload.options.push(causet_lab::unchecked_results());
        let is_given = |name: &str| given.model_options.iter().any(|option| option.0 == name);
        if matches!(model, "register" | "cas-register" | "kv" | "multi-register")
            && !is_given("initial")
            && starts_at_zero(history, run, model)
        {
            workload.options.push(("initial".into(), Value::Int(0)));
            workload.assumptions.push("registers start at 0, which the first reads return".to_owned());
        } else if matches!(model, "register" | "cas-register" | "kv") && !is_given("initial") && !is_maelstrom(run) {
            workload.warnings.extend(first_values(history, model).first().map(|value| {
                format!("the run is assumed to start empty, but {value} was read before any write of it; it may be an initial value that an earlier run left")
            }));
        }
        let allows_debt = run.is_on("negative-balances") || run.is_on("allow-negative-balances");
        if model == "bank" && !is_given("negative") && !allows_debt {
            workload.options.push(("negative".into(), Value::Bool(false)));
            workload
                .assumptions
                .push("no balance may be negative; `--model-option negative=true` allows that".to_owned());
        }
        let converges = is_maelstrom(run) || has_name(run, "g-counter") || has_name(run, "pn-counter");
        workload.properties = match model {
            "multi-register" | "list-append" => levels(run).unwrap_or_else(|| vec!["strict-serializable".to_owned()]),
            "counter" | "pn-counter" if !converges => vec!["counter-bounds".to_owned()],
            "counter" | "pn-counter" | "set" | "g-set" | "broadcast" | "fifo-queue" | "unordered-queue" => {
                vec!["durable".to_owned()]
            }
            "bank" => vec!["constant-total".to_owned()],
            "kafka" => vec!["ordered-delivery".to_owned()],
            _ => vec!["linearizable".to_owned()],
        };
        if is_maelstrom(run) {
            // Its counterexample shows the operations that did not succeed, also if a lower share was asked for and missed.
            let is_total = run.value("availability").is_some_and(|share| share == "total" || share.parse() == Ok(1.0))
                || missed_availability(history, run).is_some();
            workload.properties.push(if is_total { "totally-available" } else { "available" }.to_owned());
        }
        workload
    }

    /// Sets the total of a bank. Only `constant-total` may get it: which account had the money is not known.
    fn expect_total(&mut self, run: &JepsenRun) {
        let total = run.value("total-amount").and_then(|total| total.parse().ok());
        self.options
            .extend(total.map(|total| ("balances".to_owned(), Value::map([("total".into(), Value::Int(total))]))));
        self.assumptions.push(match total {
            Some(total) => format!("the total is {total}, the `total-amount` of the run"),
            None => "the run names no `total-amount`, so the total is the one that most reads show".to_owned(),
        });
    }

    /// Says what was taken from a run.
    fn describe(&mut self, run: &JepsenRun) {
        let tool = if is_maelstrom(run) { "Maelstrom" } else { "Jepsen" };
        let name = maelstrom_workload(run).map(|(name, _)| name).or(self.model.as_deref()).unwrap_or_default();
        self.assumptions.insert(
            0,
            format!("a {tool} run of the workload {name}, which promises {}", self.properties.join(" and ")),
        );
        if self.properties[0] == "strict-serializable" && levels(run).is_none() {
            let text = "the run names no isolation level, so it is Elle's default; `--property` sets another one";
            self.assumptions.push(text.to_owned());
        }
    }
}

/// A sentence, if a Maelstrom run missed the availability that it asked for.
fn missed_availability(history: &History, run: &JepsenRun) -> Option<String> {
    if !is_maelstrom(run) {
        return None;
    }

    let share: f64 = run.value("availability")?.parse().ok()?;
    let ok = history.operations().iter().filter(|operation| operation.status == Status::Ok).count();
    availability_shortfall(share, ok, history.len() + history.failed())
}

/// A sentence, if fewer than this share of all calls succeeded. Total availability is a property, and needs none.
pub fn availability_shortfall(share: f64, ok: usize, all: usize) -> Option<String> {
    let is_missed = share < 1.0 && (ok as f64 / all as f64) < share;
    is_missed.then(|| format!("{ok} of {all} operations succeeded, which is less than --availability {share}"))
}

/// The isolation levels that a run asked for, by an option or by its name.
fn levels(run: &JepsenRun) -> Option<Vec<String>> {
    let listed = |words: &[String]| -> Vec<String> {
        words.iter().map_while(|word| Some(properties::find(word)?.id.to_owned())).collect()
    };
    let mentions = LEVEL_OPTIONS.iter().flat_map(|option| run.after(option));
    mentions.map(listed).find(|levels| !levels.is_empty()).or_else(|| {
        let named = LEVELS.iter().map(|level| level.id).filter(|id| has_name(run, id)).max_by_key(|id| id.len());
        let level = named.or(has_name(run, "long-fork").then_some("snapshot-isolation"))?;
        Some(vec![level.to_owned()])
    })
}

/// The model of a history whose operations only one workload has, without a look at all their values.
fn model_by_names(history: &History) -> Option<&'static str> {
    let has = |function: &str| history.functions().find(function).is_some();
    let query = Query::default();
    (has("broadcast") || has("send") || has("poll")).then(|| Some(prepare(history, &query).ok()?.model())).flatten()
}

/// The model of a run; `None` if no model has its operations.
fn model(history: &History, run: &JepsenRun, given: &CheckOptions) -> Option<&'static str> {
    let query = Query { model: given.model.as_deref(), options: &given.model_options, ..Query::default() };
    let named = maelstrom_workload(run).map(|(_, model)| model);
    let candidates = match prepare(history, &query) {
        Ok(prepared) => return Some(prepared.model()),
        Err(QueryError::AmbiguousModel { candidates, .. }) => candidates,
        Err(_) => return None,
    };
    let candidates = || candidates.iter().copied();
    // The first word of an id is enough: a test of a `reentrant-mutex` may be called `reentrant-lock`.
    let is_in_name = |id: &&str| id.split('-').next().is_some_and(|word| has_name(run, word));
    // Otherwise the first one, which is what Jepsen's own tests use: a register, a counter, a mutex.
    candidates().find(|id| named == Some(id)).or_else(|| candidates().rfind(is_in_name)).or_else(|| candidates().next())
}

fn maelstrom_workload(run: &JepsenRun) -> Option<(&'static str, &'static str)> {
    let test = run.folders.split('/').nth(1);
    let names = [run.value("w"), run.value("workload"), test];
    names
        .into_iter()
        .flatten()
        .find_map(|name| MAELSTROM.into_iter().find(|(known, _)| *known == name))
        .filter(|_| is_maelstrom(run))
}

fn is_maelstrom(run: &JepsenRun) -> bool {
    // A test of a database may be called kafka too, so the name only counts if the run has no options to look at.
    let is_named = MAELSTROM.iter().any(|(name, _)| run.folders.split('/').nth(1) == Some(name));
    run.has_maelstrom_files
        || run.after("log-net-send").next().is_some()
        || (is_named && run.after("nodes").next().is_none())
}

/// Whether the test or its workload has a name that contains these words, such as `etcd read_committed append`.
fn has_name(run: &JepsenRun, words: &str) -> bool {
    let names = [Some(&*run.folders), run.value("w"), run.value("workload")];
    names.into_iter().flatten().any(|name| {
        let name = name.to_lowercase().replace(|c: char| !c.is_ascii_alphanumeric(), "-");
        format!("-{name}-").contains(&format!("-{words}-"))
    })
}

/// The initial values that the first reads suggest.
fn first_values(history: &History, model: &str) -> Vec<Value> {
    let query = Query { model: Some(model), ..Query::default() };
    let Ok(prepared) = prepare(history, &query) else { return Vec::new() };
    OpenStart::of(&prepared).map(|open| open.needed_values(&prepared)).unwrap_or_default()
}

/// Whether the registers of a run start at 0. Tests choose between that and null, and most do not log their model.
fn starts_at_zero(history: &History, run: &JepsenRun, model: &str) -> bool {
    let logged = run.after("model").find_map(|words| words.iter().take(3).skip_while(|word| *word != "value").nth(1));
    let is_read_first = || first_values(history, model).contains(&Value::Int(0));
    // Maelstrom's lin-kv starts empty; its check of transactions accepts any first value.
    (!is_maelstrom(run) || model == "multi-register") && logged.map_or_else(is_read_first, |value| value == "0")
}
