//! What was examined, and what could not be.

use crate::request::Request;
use causet_checkers::order::Sort;
use causet_report::outcome::{RaceCoverage, UnexaminedStatement};
use foldhash::HashMap;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// How many statements of each kind a report names.
const MAX_NAMED: usize = 10;

/// Counts of statements, which can be merged.
#[derive(Default)]
pub(crate) struct Tally {
    pub statements: u64,
    pub unparsed_writes: u64,
    pub writes_without_request: u64,
    pub writes_presumed_rolled_back: u64,
    /// By shape.
    pub unparsed: BTreeMap<String, u64>,
}

/// The requests so far that touched one object.
struct Visitors {
    is_shared: bool,
    /// The position of the one that ends last.
    longest: usize,
}

impl Tally {
    pub(crate) fn merge(&mut self, other: Self) {
        self.statements += other.statements;
        self.unparsed_writes += other.unparsed_writes;
        self.writes_without_request += other.writes_without_request;
        self.writes_presumed_rolled_back += other.writes_presumed_rolled_back;
        for (shape, count) in other.unparsed {
            *self.unparsed.entry(shape).or_default() += count;
        }
    }

    /// The requests are in the order of their starts.
    pub(crate) fn coverage(self, requests: &[Request]) -> RaceCoverage {
        let mut objects: HashMap<&str, Visitors> = HashMap::default();
        let mut overlaps = vec![false; requests.len()];
        for (at, request) in requests.iter().enumerate() {
            for object in objects_of(request) {
                let visitors = objects.entry(object).or_insert(Visitors { is_shared: false, longest: at });
                visitors.is_shared |= visitors.longest != at;
                if request.overlaps(&requests[visitors.longest]) {
                    overlaps[at] = true;
                    overlaps[visitors.longest] = true;
                }
                if request.end > requests[visitors.longest].end {
                    visitors.longest = at;
                }
            }
        }

        // A script is atomic, so its keys don't matter.
        let blind = requests.iter().flat_map(Request::writes).filter(|write| write.lacks_parameters());
        let blind_commands = blind.clone().filter(|write| write.is_key_value() && !write.is_script());
        let blind_statements = blind.filter(|write| !write.is_key_value());
        let scopes: BTreeSet<&String> = blind_statements.clone().map(|write| &write.access().site.scope).collect();

        let unparsed = self.unparsed.into_iter().map(|(statement, count)| UnexaminedStatement { statement, count });
        let mut unparsed: Vec<UnexaminedStatement> = unparsed.collect();
        unparsed.order_by_key(|each| Reverse(each.count));

        RaceCoverage {
            requests: requests
                .iter()
                .filter(|request| !request.is_lone_statement && objects_of(request).next().is_some())
                .count() as u64,
            overlapping_requests: requests
                .iter()
                .zip(overlaps)
                .filter(|(request, overlaps)| *overlaps && !request.is_lone_statement)
                .count() as u64,
            statements: self.statements,
            shared_objects: objects.values().filter(|visitors| visitors.is_shared).count() as u64,
            writes_without_parameters: blind_statements.count() as u64,
            scopes_without_parameters: scopes.into_iter().cloned().collect(),
            writes_without_keys: blind_commands.count() as u64,
            writes_without_request: self.writes_without_request,
            unparsed_statements: unparsed.iter().map(|each| each.count).sum(),
            writes_presumed_rolled_back: self.writes_presumed_rolled_back,
            unparsed_writes: self.unparsed_writes,
            unparsed: unparsed.into_iter().take(MAX_NAMED).collect(),
            is_sampled: requests.iter().any(|request| request.is_sampled),
            ..RaceCoverage::default()
        }
    }
}

fn objects_of(request: &Request) -> impl Iterator<Item = &str> {
    let messages = request.calls.iter().filter_map(|call| call.message.as_ref()).chain(&request.delivery);
    let tables = request.accesses.iter().map(|access| &*access.site.object);
    tables.chain(messages.map(|message| &*message.destination)).filter(|object| !object.is_empty())
}
