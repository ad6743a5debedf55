//! The search box of a served page, and the links that ask another question about the same traces.

use super::parts::name;
use crate::markup::escape;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

/// The fields that all traces can be broken down by, with their labels.
const BREAKDOWNS: [[&str; 2]; 6] = [
    ["service", "service"],
    ["service,operation", "operation"],
    ["exception.type,exception.place", "exception"],
    ["time(10s)", "10 seconds"],
    ["time(1m)", "minute"],
    ["time(1h)", "hour"],
];

/// The parameters of a search, as the user has typed them.
#[derive(Default)]
pub struct SearchForm {
    pub condition: String,
    pub since: String,
    pub until: String,
    pub by: Option<String>,
    pub sort: Option<String>,
}

impl SearchForm {
    /// Enter presses the first button. That is Analyze on every page but a list, which stays a list.
    pub(super) fn markup(&self, is_list: bool) -> String {
        let mut buttons = ["<button>Analyze</button>", "<button formaction=\"/search\">List</button>"];
        buttons.rotate_left(usize::from(is_list));

        let [condition, since, until] = [&self.condition, &self.since, &self.until].map(|text| escape(text));
        let open = if since.is_empty() && until.is_empty() { "" } else { " open" };
        format!(
            "<form id=\"search\" action=\"/analysis\" role=\"search\" autocomplete=\"off\">\
             <input type=\"search\" id=\"filter\" name=\"where\" aria-label=\"Search\" value=\"{condition}\">{}\
             <details{open}><summary>Period</summary>\
             <input name=\"since\" aria-label=\"since\" value=\"{since}\" placeholder=\"since: -1h\" size=\"9\"> \
             <input name=\"until\" aria-label=\"until\" value=\"{until}\" placeholder=\"until\" size=\"9\"></details></form>\n",
            buttons.concat()
        )
    }

    /// A link to a page about the same traces. The label is text.
    pub(super) fn link(&self, path: &str, further: &[[&str; 2]], label: &str) -> String {
        let own = [["where", &*self.condition], ["since", &*self.since], ["until", &*self.until]];
        let given = own.iter().chain(further).filter(|[_, value]| !value.is_empty());
        let query: Vec<String> = given.map(|[name, value]| format!("{name}={}", encoded(value))).collect();
        format!("<a href=\"{path}?{}\">{}</a>", query.join("&amp;"), name(label))
    }

    /// Links to the groups by the usual fields.
    pub(super) fn breakdowns(&self) -> String {
        let usual = BREAKDOWNS.map(|[by, label]| self.link("/groups", &[["by", by]], label)).join(" ");
        format!("<p class=\"chips\">Break down by {usual} {}</p>\n", self.link("/attributes", &[], "an attribute …"))
    }
}

fn encoded(text: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b',');
    utf8_percent_encode(text, ESCAPED).to_string()
}
