//! Lays out lists so that the first entries of each fit a screen, and all of the text a comment on GitHub.

/// GitHub refuses a comment of more than 65,536 characters. The rest is for headings, and for what a job adds.
const MAX_BYTES: usize = 56_000;
const VISIBLE_ENTRIES: usize = 5;

/// Entries that a click shows.
struct Fold {
    title: String,
    entries: Vec<String>,
}

/// A report in Markdown. Its titles are our own text, and its entries are escaped already.
pub(super) struct Comment {
    text: String,
    folds: Vec<Fold>,
    omitted: usize,
}

impl Comment {
    pub(super) fn new(heading: String) -> Self {
        Self { text: heading, folds: Vec::new(), omitted: 0 }
    }

    /// Shows the first entries, and folds the others. The title may be empty.
    pub(super) fn list(&mut self, title: &'static str, mut entries: Vec<String>) {
        if entries.is_empty() {
            return;
        }

        let total = entries.len();
        let others = entries.split_off(total.min(VISIBLE_ENTRIES));
        match title {
            "" => put!(self.text),
            _ if others.is_empty() => put!(self.text, "\n### {title}\n"),
            _ => put!(self.text, "\n### {title} ({VISIBLE_ENTRIES} of {total})\n"),
        }
        self.append(&entries, MAX_BYTES);
        self.fold(&format!("{}, continued", if title.is_empty() { "Inputs" } else { title }), others);
    }

    pub(super) fn fold(&mut self, title: &str, entries: Vec<String>) {
        if !entries.is_empty() {
            self.folds.push(Fold { title: title.to_owned(), entries });
        }
    }

    pub(super) fn finish(mut self) -> String {
        let folds = std::mem::take(&mut self.folds);
        for (at, Fold { title, entries }) in folds.iter().enumerate() {
            put!(self.text, "\n<details><summary>{title} ({})</summary>\n", entries.len());
            // A long list must leave room for the folds after it.
            let share = MAX_BYTES.saturating_sub(self.text.len()) / (folds.len() - at);
            self.append(entries, self.text.len() + share);
            put!(self.text, "\n</details>");
        }

        if self.omitted > 0 {
            put!(self.text, "\n{} more not shown; the `html` and `json` reports have room for them.", self.omitted);
        }
        self.text
    }

    /// Appends whole entries while the text stays within a length.
    fn append(&mut self, entries: &[String], max_bytes: usize) {
        for (at, entry) in entries.iter().enumerate() {
            if self.text.len() + entry.len() > max_bytes {
                self.omitted += entries.len() - at;
                return;
            }
            self.text += entry;
        }
    }
}
