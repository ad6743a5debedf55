//! The document around the content of a page: its policy, its style sheet and its script.

use super::svg;
use crate::markup::escape;
use base64::prelude::{BASE64_STANDARD, Engine};
use sha2::{Digest, Sha256};
use std::sync::LazyLock;

const STYLE: &str = include_str!("../assets/report.css");

/// The modules of the script, each after those that it imports.
const MODULES: [&str; 21] = [
    include_str!("../assets/dom.js"),
    include_str!("../assets/address.js"),
    include_str!("../assets/folds.js"),
    include_str!("../assets/data.js"),
    include_str!("../assets/lookup.js"),
    include_str!("../assets/box.js"),
    include_str!("../assets/region.js"),
    include_str!("../assets/dots.js"),
    include_str!("../assets/labels.js"),
    include_str!("../assets/lanes.js"),
    include_str!("../assets/paint.js"),
    include_str!("../assets/history.js"),
    include_str!("../assets/cycle.js"),
    include_str!("../assets/causality.js"),
    include_str!("../assets/spacetime.js"),
    include_str!("../assets/services.js"),
    include_str!("../assets/waterfall.js"),
    include_str!("../assets/traces.js"),
    include_str!("../assets/filter.js"),
    include_str!("../assets/live.js"),
    include_str!("../assets/main.js"),
];

/// An upper bound for the size of the frame.
pub(super) const SIZE: usize = 180_000;

/// All modules as one, without comments and indentation. They share one scope, so imports and exports are dropped; each
/// takes one line.
static SCRIPT: LazyLock<String> = LazyLock::new(|| {
    let is_comment = |line: &str| ["//", "/*", "* ", "*/"].iter().any(|start| line.starts_with(start)) || line == "*";
    let lines = MODULES.iter().flat_map(|module| module.lines()).map(str::trim);
    let code = lines.filter(|line| !line.is_empty() && !line.starts_with("import ") && !is_comment(line));
    code.flat_map(|line| [line.strip_prefix("export ").unwrap_or(line), "\n"]).collect()
});

/// The policy allows no request, and no script but the page's own.
pub(crate) fn policy() -> String {
    let hash = BASE64_STANDARD.encode(Sha256::digest(SCRIPT.as_bytes()));
    format!(
        "default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-{hash}'; img-src data:; base-uri 'none'; \
         form-action 'none'"
    )
}

/// Where a page is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Home {
    File,
    /// The response has the policy; a page that follows gets new content from `/events`.
    Server {
        follows: bool,
    },
}

pub(super) fn document(title: &str, main: &str, home: Home) -> String {
    let (policy, follows) = match home {
        Home::File => (format!("<meta http-equiv=\"Content-Security-Policy\" content=\"{}\">\n", policy()), ""),
        Home::Server { follows } => (String::new(), if follows { " data-events=\"/events\"" } else { "" }),
    };
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">\n{policy}\
         <link rel=\"icon\" href=\"data:,\">\n<title>{}</title>\n<style>\n{}\n{STYLE}</style>\n</head>\n\
         <body{follows}>\n<main>\n{main}</main>\n<script type=\"module\">{}</script>\n</body>\n</html>\n",
        escape(title),
        svg::STYLE,
        *SCRIPT,
    )
}
