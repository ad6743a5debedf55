//! Relates a write to the reads of its own request.

use crate::request::Step;
use crate::rows::Overlap;
use causet_traces::statements::{IfPresent, SqlVerb};

/// A read that a write of the same request may be based on.
#[derive(Clone, Copy)]
pub(crate) struct Source<'a> {
    pub read: Step<'a>,
    pub overlap: Overlap,
}

impl<'a> Step<'a> {
    /// The reads that may have returned the row of this update, the nearest first.
    ///
    /// An ORM reads by any predicate and writes by id. So if no read is known to have the row, those count that return the id.
    /// A read under a lock always counts, because it may be the second look that makes the write safe.
    pub(crate) fn sources(self) -> Vec<Source<'a>> {
        let is_upsert = self.used().if_present == IfPresent::Update;
        let reads = self.earlier_reads().filter(|read| read.site.table == self.site.table);
        let reads =
            reads.filter(|read| (is_upsert || read.has_rows != Some(false)) && self.selects(read) != Overlap::Apart);
        let mut sources: Vec<Source<'a>> = reads.map(|read| Source { read, overlap: read.meets(&self) }).collect();

        let has_inserted =
            self.earlier().any(|step| step.verb() == SqlVerb::Insert && self.selects(&step) != Overlap::Apart);
        let is_located = has_inserted
            || sources.iter().any(|source| source.overlap == Overlap::Certain && !source.read.used().is_summary);
        sources.retain(|Source { read, overlap }| match overlap {
            Overlap::Apart => false,
            Overlap::Unknown if read.is_key_value() => true,
            Overlap::Unknown => {
                let returns_key = self.used().equalities().any(|key| read.used().projected.contains(&key.column));
                read.is_locked || !is_located && returns_key && !read.used().is_summary
            }
            Overlap::Likely | Overlap::Certain => true,
        });
        sources
    }

    /// The reads that would have returned the row of this insert, the nearest first. A read of a whole table is no check, unless
    /// it aggregates or takes the first rows.
    pub(crate) fn checks(self) -> impl Iterator<Item = Source<'a>> + Clone {
        let reads =
            self.inputs().filter(|read| !read.used().conditions.is_empty() || read.is_check() || read.used().has_limit);
        reads
            .map(move |read| Source { read, overlap: read.selects(&self) })
            .filter(|source| source.overlap >= Overlap::Likely)
    }

    /// The reads that may show which group of rows this write belongs to: its inputs, and the counts after it.
    pub(crate) fn related_reads(self) -> impl Iterator<Item = Self> {
        self.inputs().chain(self.later().filter(|read| read.used().is_summary))
    }

    /// Whether this read has a row of another request's write. A write by id does not show the old values of its row, but if
    /// its request made the same read, the row is likely among those.
    pub(crate) fn covers(self, write: Self) -> Overlap {
        match self.meets(&write) {
            certain @ (Overlap::Apart | Overlap::Certain) => certain,
            _ if write.verb() != SqlVerb::Insert && write.related_reads().any(|own| own.resembles(&self)) => {
                Overlap::Likely
            }
            // An ORM saves unchanged columns too, so the row may never have been in the result.
            _ if self.rejects_result_of(&write) => Overlap::Unknown,
            overlap => overlap,
        }
    }

    /// Whether this write may add a row to those that another request's access selects. An ORM also saves the columns that it
    /// has only loaded.
    pub(crate) fn is_phantom_for(self, access: Self) -> bool {
        let is_loaded = |column: &str| {
            self.earlier_reads()
                .any(|read| read.site.table == self.site.table && read.used().projected.contains(column))
        };
        let mut tested = self.changes().filter(|change| access.used().tested.contains(&change.column));
        self.verb() == SqlVerb::Insert
            || tested.any(|change| !change.value.is_relative() && !is_loaded(&change.column))
                && !access.rejects_result_of(&self)
                && !self.selects_all_of(&access)
    }

    /// Whether this write of a key stores what the request fetched since it read the key, and changes nothing else.
    pub(crate) fn fills_cache(self, read: Self) -> bool {
        let mut between = read.until(self).filter(|step| !step.is_key_value()).peekable();
        let has_fetched = between.peek().is_some() || read.calls_before(self);
        let is_plain = self.used().assignments.iter().all(|assignment| !assignment.value.is_relative());
        self.is_key_value() && is_plain && has_fetched && between.all(|step| !step.is_write())
    }
}
