//! Spans that do not fit into memory, in partitions by trace.
//!
//! Traces that are related to others are set apart, and follow in further partitions that keep each linked group together.

use super::Task;
use super::local::Shuffle;
use super::traces::{LinkedGroups, Ties, by_trace, decode};
use crate::inputs::logs::WaitingLogs;
use crate::inputs::pushdown::{Catalog, Scale};
use crate::inputs::read::scan_until_failure;
use crate::{Context, Data, Done, Inputs};
use causet_analyses::detect::Settings;
use causet_report::outcome::InputAccount;
use causet_traces::store::{SpanStore, Synopsis};
use std::path::{Path, PathBuf};
use std::sync::Arc;

pub(crate) struct Partitions {
    shuffle: Shuffle,
    count: usize,
    synopsis: Arc<Synopsis>,
    logs: WaitingLogs,
    /// `None` if related traces may be apart.
    ties: Option<Ties>,
    groups: LinkedGroups,
    folder: PathBuf,
}

impl Partitions {
    /// Reads the inputs into `count` partitions. With the settings of detectors, traces that these must count together stay together.
    /// The data has the account of the inputs, and a store with only the synopsis of all spans.
    pub(crate) fn new(
        (catalog, count): (&Catalog, usize),
        (inputs, scale, context): (&Inputs, Scale, &Context),
        folder: &Path,
        settings: Option<&Settings>,
    ) -> Result<(Self, Data), String> {
        let mut shuffle = Shuffle::create(folder, count)?;
        let (mut synopsis, mut ties, mut pieces) = (catalog.synopsis.clone(), Ties::default(), 0);
        let mut groups = LinkedGroups::default();
        let (mut data, rest) =
            scan_until_failure(&catalog.places, inputs, context, scale.partition_spans as usize, |piece| {
                synopsis.merge(Synopsis::of(&piece));
                if let Some(settings) = settings {
                    ties.merge(&Ties::of(&piece, settings));
                    groups.add(&piece);
                }
                pieces += 1;
                shuffle.send(by_trace(&piece, (false, pieces, 0), &mut vec![0; count], context).0)
            })?;
        data.errors.splice(0..0, catalog.errors.iter().cloned());
        let (mut logs, synopsis) = (WaitingLogs::default(), Arc::new(synopsis));
        data.spans.set_synopsis(&synopsis);
        logs.add(&rest, context);
        logs.note_omitted(context);
        groups.finish();
        let ties = settings.map(|_| ties);
        Ok((Self { shuffle, count, synopsis, logs, ties, groups, folder: folder.to_owned() }, data))
    }

    /// Passes each partition to `take`, with its logs and the synopsis of all, and then the related traces. Counts duplicates and
    /// joined logs in the accounts. A limit ends it early.
    pub(crate) fn each(
        &mut self,
        (inputs, context): (&Inputs, &Context),
        accounts: &mut [InputAccount],
        mut take: impl FnMut(&SpanStore) -> Result<(), String>,
    ) -> Result<(), String> {
        let mut logs = std::mem::take(&mut self.logs);
        self.read_each((inputs, context), |spans| {
            let (mut spans, joined) = logs.join(spans);
            joined.count_in(accounts);
            spans.set_synopsis(&self.synopsis);
            take(&spans)
        })
    }

    /// Passes on the same groups as [`Self::each`] will, without their logs.
    pub(crate) fn preview(&self, how: (&Inputs, &Context), mut take: impl FnMut(&SpanStore)) -> Result<(), String> {
        self.read_each(how, |spans| {
            let (mut spans, _) = spans.distinct();
            spans.set_synopsis(&self.synopsis);
            take(&spans);
            Ok(())
        })
    }

    fn read_each(
        &self,
        (inputs, context): (&Inputs, &Context),
        mut take: impl FnMut(SpanStore) -> Result<(), String>,
    ) -> Result<(), String> {
        let further = self.ties.as_ref().map_or(1, |ties| ties.related_partitions(self.count));
        let mut related = Shuffle::create(&self.folder, further)?;
        let decoded = |number: usize, blocks: Vec<Vec<u8>>, all: usize| {
            context.at("partitions", Done::Items(number as u64, all as u64));
            decode(&Task { number, order: &[], blocks: &blocks, inputs, context, spill: None }, false, &[])
        };

        for number in (0..self.count).take_while(|_| context.stopped().is_none()) {
            let read = decoded(number, self.shuffle.read(number)?, self.count + 1)?;
            take(match &self.ties {
                Some(ties) => ties.set_apart(read, &self.groups, &mut related)?,
                None => read.store,
            })?;
        }

        // Related traces get partitions of the usual size. A few traces alone would not show the resolution of a clock.
        let usual_bytes = (self.shuffle.bytes() / self.count.max(1)).max(1);
        related.coalesce((related.bytes() + usual_bytes / 2) / usual_bytes);
        let all = self.count + related.partitions();
        for number in (self.count..all).take_while(|_| context.stopped().is_none()) {
            take(decoded(number, related.read(number - self.count)?, all)?.store)?;
        }
        Ok(())
    }
}
