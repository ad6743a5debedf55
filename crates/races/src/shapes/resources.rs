//! A resource or a row is created, and then not found.

use crate::conflicts::Conflicts;
use crate::cycle::{Cycle, Doubts, Edge, Event, Relation};
use crate::findings::Findings;
use crate::request::Request;
use crate::rows::Overlap;
use causet_report::outcome::{MissingFact, RaceKind};
use causet_traces::statements::SqlVerb;
use foldhash::HashMap;

pub(super) fn find<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    let mut creators: HashMap<u64, &'a Request> = HashMap::default();
    for request in conflicts.requests() {
        let Some(http) = request.http else { continue };
        if http.has_created {
            creators.insert(http.resource, request);
        } else if !http.is_get {
            // Any other method may remove or hide it.
            creators.remove(&http.resource);
        } else if http.status == 404 {
            findings.add(creators.get(&http.resource).and_then(|creator| cycle(conflicts, creator, request)));
        }
    }

    for request in conflicts.requests() {
        if !findings.has_request(request) {
            findings.add(lagging_replica(conflicts, request));
        }
    }
}

/// A request gives up after asking one server for a row that was inserted on another.
fn lagging_replica<'a>(conflicts: &Conflicts<'a>, reader: &'a Request) -> Option<Cycle<'a>> {
    let read = reader.steps().rfind(|step| !step.is_key_value()).filter(|step| !step.is_write())?;
    let has_given_up = reader.has_failed || reader.http.is_some_and(|http| http.status == 404);
    if !read.has_rows.map_or(has_given_up, |has_rows| !has_rows) {
        return None;
    }

    let mut writes = conflicts.writes_near(read, read.start, |_| true).into_iter();
    let last = writes.find(|write| write.start < read.start && read.meets(write) >= Overlap::Likely)?;
    if last.verb() != SqlVerb::Insert || last.site.server == read.site.server {
        return None;
    }

    let edges = vec![Edge::new(last, Relation::Preceded, read), Edge::new(read, Relation::Missed, last)];
    let doubts = conflicts.preceded(last, read)? | conflicts.same_data(last, read);
    Some(Cycle::new(RaceKind::CreatedNotFound, &format!("a read of {}", read.site.object), edges, doubts))
}

fn cycle<'a>(conflicts: &Conflicts<'a>, creator: &'a Request, reader: &'a Request) -> Option<Cycle<'a>> {
    let insert = creator.writes().find(|write| write.verb() == SqlVerb::Insert);
    // The span of a server may end after its reply, which follows the insert.
    let created_at = insert.map_or(creator.end, |insert| insert.end.min(creator.end));
    let order = conflicts.before(creator.moment(created_at), reader.moment(reader.start))?;

    // A reader that asked the same server after the commit has another reason, such as a missing permission.
    let read = insert.and_then(|insert| reader.reads().rfind(|read| read.site.object == insert.site.object));
    match read.zip(insert) {
        Some((read, insert)) if read.site.table == insert.site.table && read.site.server == insert.site.server => {
            _ = conflicts.missed(read, insert)?;
        }
        Some((read, _)) if read.has_rows == Some(true) => return None,
        Some(_) => {}
        None if reader.reads().any(|read| !read.is_key_value()) => return None,
        None => {}
    }

    let from = insert.map_or(Event::Whole(creator), Event::Access);
    let to = read.map_or(Event::Whole(reader), Event::Access);
    let edges =
        vec![Edge { from, relation: Relation::Preceded, to }, Edge { from: to, relation: Relation::Missed, to: from }];
    // A request that is not recorded may have deleted it.
    Some(Cycle::new(RaceKind::CreatedNotFound, &reader.handler.route, edges, order | Doubts::about(MissingFact::Spans)))
}
