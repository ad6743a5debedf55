//! Whether the responses of Elasticsearch or OpenSearch have all hits of their search.
//!
//! No response says that it is the last one. But each says how many hits there are, so the pages are counted together.

use crate::text::names::field;
use causet_checkers::history::Value;
use foldhash::HashSet;
use foldhash::quality::FixedState;
use std::hash::BuildHasher;

/// One response to a search.
pub struct HitsPage {
    /// The hits of the whole search; 0 if they were not counted.
    total: usize,
    /// Whether the server stopped counting at `total`.
    is_lower_bound: bool,
    /// A hash of each hit, so that a page that was saved twice counts once.
    hits: Vec<u64>,
}

impl HitsPage {
    pub(crate) fn of(document: &Value) -> Option<Self> {
        let result = field(document, "hits")?;
        let total = field(result, "total.value").or_else(|| field(result, "total"));
        let hash =
            |hit: &Value| FixedState::default().hash_one(["_index", "_id", "_source"].map(|name| field(hit, name)));

        Some(Self {
            total: total.and_then(|total| total.as_int()?.try_into().ok()).unwrap_or(0),
            is_lower_bound: field(result, "total.relation").and_then(Value::as_str) == Some("gte"),
            hits: field(result, "hits")?.as_list()?.iter().map(hash).collect(),
        })
    }

    /// Whether the search has hits beside those of this response.
    pub fn is_part(&self) -> bool {
        self.is_lower_bound || self.hits.len() < self.total
    }

    /// What some responses lack together, if anything.
    pub fn shortfall(pages: &[Self]) -> Option<String> {
        // Each total is that of another search.
        let mut totals = HashSet::default();
        pages
            .iter()
            .filter(|page| page.is_part() && totals.insert(page.total))
            .find_map(|page| page.shortfall_among(pages))
    }

    fn shortfall_among(&self, all: &[Self]) -> Option<String> {
        let Self { total, is_lower_bound, .. } = self;
        let pages = all.iter().filter(|page| [0, *total].contains(&page.total));
        let page_size = pages.clone().map(|page| page.hits.len()).max()?;
        let found = pages.clone().flat_map(|page| &page.hits).collect::<HashSet<_>>().len();

        // A search that excludes the hits so far has the rest as its total.
        if found < *total && found > 0 && all.iter().any(|next| next.total == total - found) {
            return None;
        }
        let has_last_page = pages.clone().any(|page| page.hits.len() < page_size);

        let at_least = if *is_lower_bound { "at least " } else { "" };
        (found < *total || *is_lower_bound && !has_last_page).then(|| {
            format!(
                "the search has {at_least}{total} hits (`hits.total`), and the inputs have {found}; export all pages"
            )
        })
    }
}
