//! Selecting a subset of a store's spans.

use super::spans::{Event, SpanColumns, SpanLink, SpanStore};

impl SpanStore {
    /// Keeps only the selected spans (by position), in their order, with their events and links. Strings, attributes,
    /// resources and scopes are kept even if unused. O(size).
    pub fn select(&self, keep: &[bool]) -> Self {
        self.in_order(&Vec::from_iter((0..self.len()).filter(|&span| keep[span])))
    }

    /// The same for the spans at these positions, in this order.
    pub fn in_order(&self, kept: &[usize]) -> Self {
        let (mut spans, events, links) = self.columns_of(kept);
        // Traces are numbered in order of first appearance.
        let mut number = vec![u32::MAX; self.traces.len()];
        let mut traces = Vec::new();
        for of_span in &mut spans.trace {
            let trace = *of_span as usize;
            if number[trace] == u32::MAX {
                number[trace] = traces.len() as u32;
                traces.push(self.traces[trace]);
            }
            *of_span = number[trace];
        }
        Self {
            strings: self.strings.clone(),
            attributes: self.attributes.clone(),
            resources: self.resources.clone(),
            processes: self.processes.clone(),
            scopes: self.scopes.clone(),
            inputs: self.inputs.clone(),
            traits: self.traits.clone(),
            urls: self.urls.clone(),
            whole: self.whole.clone(),
            has_distinct_ids: self.has_distinct_ids,
            classes: std::sync::OnceLock::new(),
            failed: std::sync::OnceLock::new(),
            undecided: std::sync::OnceLock::new(),
            contradiction_fails: self.contradiction_fails,
            listeners: std::sync::OnceLock::new(),
            watermark_ns: self.watermark().ns().into(),
            traces,
            spans,
            events,
            links,
        }
    }

    /// The rows of some spans, their events and their links. They still refer to the tables of this store.
    pub(super) fn columns_of(&self, kept: &[usize]) -> (SpanColumns, Vec<Event>, Vec<SpanLink>) {
        let runs = |ends: &[u32]| -> (Vec<usize>, Vec<u32>) {
            let (mut rows, mut new_ends) = (Vec::new(), Vec::with_capacity(kept.len()));
            for &span in kept {
                let start = if span == 0 { 0 } else { ends[span - 1] };
                rows.extend(start as usize..ends[span] as usize);
                new_ends.push(rows.len() as u32);
            }
            (rows, new_ends)
        };
        let old = &self.spans;
        let (event_rows, events_end) = runs(&old.events_end);
        let (link_rows, links_end) = runs(&old.links_end);
        let dropped = kept.iter().enumerate().filter_map(|(new, &span)| {
            let at = old.dropped.binary_search_by_key(&(span as u32), |(span, _)| *span).ok()?;
            Some((new as u32, old.dropped[at].1))
        });
        let spans = SpanColumns {
            trace: pick(&old.trace, kept),
            id: pick(&old.id, kept),
            parent: pick(&old.parent, kept),
            traits: pick(&old.traits, kept),
            start: pick(&old.start, kept),
            end: pick(&old.end, kept),
            attributes: pick(&old.attributes, kept),
            resource: pick(&old.resource, kept),
            scope: pick(&old.scope, kept),
            events_end,
            links_end,
            position: pick(&old.position, kept),
            dropped: dropped.collect(),
        };
        (spans, pick(&self.events, &event_rows), pick(&self.links, &link_rows))
    }
}

fn pick<T: Copy>(column: &[T], rows: &[usize]) -> Vec<T> {
    rows.iter().map(|&row| column[row]).collect()
}

impl SpanStore {
    /// A copy in which only some of the failed spans have failed. The others get the status `ok`, and so classes of their own.
    pub(crate) fn with_failed_spans(&self, failed: fixedbitset::FixedBitSet) -> Self {
        let mut copy = self.clone();
        for span in self.failed.get().into_iter().flat_map(|all| all.difference(&failed)) {
            let traits = copy.traits[copy.spans.traits[span] as usize];
            copy.spans.traits[span] = copy.traits.len() as u32;
            copy.traits.push(super::spans::SpanTraits { status_code: super::StatusCode::Ok as i32, ..traits });
        }
        copy.classes.take();
        copy.failed = failed.into();
        copy
    }
}
