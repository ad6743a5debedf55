//! Chooses what the clients of a cluster file do and how that is checked, from the command line and the client's declaration.

use super::generated::{GeneratedWorkload, GeneratorSettings};
use super::program::{ClientProgram, Declaration, PartialWorkload};
use crate::runner::OperationSource;
use crate::runner::client_workloads::{self, ClientWorkload};
use crate::runner::workloads::{self, StandardWorkload};
use causet_checkers::no_such;
use causet_systems::node::Random;
use std::collections::BTreeSet;
use std::sync::atomic::Ordering;

/// A workload has no function that is not among this many of its operations.
const SAMPLED_OPERATIONS: usize = 2000;
/// The id of the workload that a client generates.
const GENERATED: &str = "generated";

/// What the command line says about the workload.
pub struct WorkloadRequest<'a> {
    /// `--workload`.
    pub id: Option<&'a str>,
    /// `--keys`.
    pub keys: Option<u64>,
    /// `--property`.
    pub properties: &'a [String],
    /// The number of clients.
    pub clients: usize,
    /// The seed of the run.
    pub seed: u64,
}

/// The operations of a run, and their check unless the user asks for another.
pub struct ChosenWorkload {
    /// Its name in reports.
    pub id: &'static str,
    /// An id, or the path of a Python file.
    pub model: String,
    /// Each as `NAME=JSON`.
    pub model_options: Vec<String>,
    /// Their ids.
    pub properties: Vec<String>,
    /// The operations.
    pub source: Box<dyn OperationSource>,
}

impl WorkloadRequest<'_> {
    /// By default there are no more keys than clients, which would seldom meet at a key.
    pub(super) fn keys_of(&self, workload: &StandardWorkload) -> Option<u64> {
        self.keys.or(Some(self.clients as u64).filter(|clients| *clients < workload.keys))
    }
}

impl ChosenWorkload {
    pub(super) fn new(id: &'static str, model: &str, properties: &[&str], source: Box<dyn OperationSource>) -> Self {
        let properties = properties.iter().map(|&property| property.to_owned()).collect();
        Self { id, model: model.to_owned(), model_options: Vec::new(), properties, source }
    }

    /// Starts the program to ask it.
    pub(super) fn of_program(program: &ClientProgram, request: &WorkloadRequest<'_>) -> Result<Self, String> {
        let process = program.spawn()?;
        let declared = process.declared.clone();
        let own = match (declared.generates, declared.workload.as_deref()) {
            (true, Some(_)) => return Err("the client has both `generate` and `workload`".to_owned()),
            (true, None) => Some(GENERATED),
            (false, id) => id,
        };

        let id = request.id.or(own).unwrap_or("lin-kv");
        let mut chosen = if id == GENERATED && declared.generates {
            let source = GeneratedWorkload::start(process, generator_settings(program, &declared, request)?)?;
            program.has_own_operations.store(true, Ordering::Relaxed);
            Self::new(GENERATED, "", &[], Box::new(source))
        } else {
            built_in(id, declared.functions.clone(), request)?
        };

        // The client's check is for its own workload, and not for another one on the command line.
        if own.is_none_or(|own| own == id) {
            chosen.check_as(declared, program);
        }
        Ok(chosen)
    }

    fn check_as(&mut self, declared: Declaration, program: &ClientProgram) {
        if let Some(model) = declared.model {
            self.model = program.located_model(model);
            self.properties = vec!["linearizable".to_owned()];
        }
        if !declared.properties.is_empty() {
            self.properties = declared.properties;
        }
        self.model_options = declared.model_options.iter().map(|(name, value)| format!("{name}={value}")).collect();
    }
}

fn workload_ids() -> Vec<&'static str> {
    workloads::ALL.iter().map(|of| of.id).chain(client_workloads::ALL.iter().map(|of| of.id)).collect()
}

fn generator_settings(
    program: &ClientProgram,
    declared: &Declaration,
    request: &WorkloadRequest<'_>,
) -> Result<GeneratorSettings, String> {
    if declared.model.is_none() {
        return Err("a client that generates its operations needs a `model`, or `initial` and `step`".to_owned());
    }
    if request.keys.is_some() {
        return Err("--keys: the client generates its own keys".to_owned());
    }

    let mut properties = declared.properties.iter().chain(request.properties);
    let converges = properties.any(|property| matches!(&**property, "durable" | "eventual" | "strong-eventual"));
    Ok(GeneratorSettings {
        seed: request.seed,
        timeout: program.start_timeout,
        reads: declared.reads.clone(),
        converges,
    })
}

fn built_in(id: &str, functions: Option<Vec<String>>, request: &WorkloadRequest<'_>) -> Result<ChosenWorkload, String> {
    if let Some(workload) = client_workloads::ALL.iter().find(|workload| workload.id == id) {
        return of_clients_only(workload, functions, request.keys);
    }

    let workload = workloads::by_id(id).map_err(|_| no_such("workload", id, workload_ids()))?;
    let mut source = workload.source(request.keys_of(workload), true)?;
    if let Some(functions) = functions {
        check_functions(&functions, workload)?;
        source = Box::new(PartialWorkload { whole: source, functions });
    }
    Ok(ChosenWorkload::new(workload.id, workload.model, workload.properties, source))
}

fn of_clients_only(
    workload: &ClientWorkload,
    functions: Option<Vec<String>>,
    keys: Option<u64>,
) -> Result<ChosenWorkload, String> {
    if keys.is_some() && workload.keys == 0 {
        return Err(format!("--keys: the workload {} has no keys", workload.id));
    }
    if let Some(own) = functions
        && !workload.functions.iter().all(|needed| own.iter().any(|function| function == needed))
    {
        return Err(too_few(&own, workload.id, &workload.functions.join(", ")));
    }

    let source = (workload.source)(keys.unwrap_or(workload.keys));
    Ok(ChosenWorkload::new(workload.id, workload.model, &[workload.property], source))
}

fn too_few(functions: &[String], workload: &str, all: &str) -> String {
    format!(
        "the client has the functions [{}], too few for the workload {workload}, which has {all}",
        functions.join(", ")
    )
}

/// A client may leave out some writes of a workload, but not all, and not the reads with which it ends.
fn check_functions(functions: &[String], workload: &'static StandardWorkload) -> Result<(), String> {
    let (mut sample, mut random) = (workload.source(None, true)?, Random::new(0));
    let drawn: BTreeSet<String> =
        (0..SAMPLED_OPERATIONS).map(|_| sample.next(0, &mut random).function.to_string()).collect();
    let reads: BTreeSet<String> = sample.final_reads().iter().map(|read| read.function.to_string()).collect();
    let has = |function: &String| functions.contains(function);
    let has_write = drawn == reads || drawn.difference(&reads).any(has);
    if has_write && reads.iter().all(has) {
        return Ok(());
    }
    Err(too_few(functions, workload.id, &Vec::from_iter(drawn).join(", ")))
}
