//! Spans that do not fit into memory, in partitions by trace.

use super::Task;
use super::local::Shuffle;
use super::traces::{Ties, by_trace, decode};
use crate::inputs::logs::WaitingLogs;
use crate::inputs::pushdown::{Catalog, Scale};
use crate::inputs::read::scan_until_failure;
use crate::{Context, Data, Done, Inputs};
use causet_analyses::detect::Settings;
use causet_report::outcome::InputAccount;
use causet_traces::store::{SpanStore, Synopsis};
use std::path::Path;
use std::sync::Arc;

pub(crate) struct Partitions {
    shuffle: Shuffle,
    count: usize,
    synopsis: Arc<Synopsis>,
    logs: WaitingLogs,
    /// `None` if related traces may be apart.
    ties: Option<Ties>,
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
        let (mut data, rest) =
            scan_until_failure(&catalog.places, inputs, context, scale.partition_spans as usize, |piece| {
                synopsis.merge(Synopsis::of(&piece));
                settings.into_iter().for_each(|settings| ties.merge(&Ties::of(&piece, settings)));
                pieces += 1;
                shuffle.send(by_trace(&piece, (false, pieces, 0), &mut vec![0; count], context).0)
            })?;
        data.errors.splice(0..0, catalog.errors.iter().cloned());
        let (mut logs, synopsis) = (WaitingLogs::default(), Arc::new(synopsis));
        data.spans.set_synopsis(&synopsis);
        logs.add(&rest, context);
        logs.note_omitted(context);
        Ok((Self { shuffle, count, synopsis, logs, ties: settings.map(|_| ties) }, data))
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
        let mut related = Vec::new();
        for number in (0..=self.count).take_while(|_| context.stopped().is_none()) {
            context.at("partitions", Done::Items(number as u64, self.count as u64 + 1));
            let is_last = number == self.count;
            let blocks = if is_last { std::mem::take(&mut related) } else { self.shuffle.read(number)? };
            let read = decode(&Task { number, order: &[], blocks: &blocks, inputs, context, spill: None }, false, &[])?;
            drop(blocks);
            let spans = match &self.ties {
                Some(ties) if !is_last => ties.set_apart(read, &mut related),
                _ => read.store,
            };
            take(spans)?;
        }
        Ok(())
    }
}
