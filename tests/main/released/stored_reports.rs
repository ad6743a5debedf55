//! Each JSON report that a release stored is read whole: its text is the recorded one.
//!
//! The wording of a report may change. `UPDATE=1` then records the new texts; check in the diff that no fact is lost.

use crate::kit::files_of_type;
use crate::kit::released::parse;
use causet::outcome::Report;
use causet::report::{Look, by_id};
use std::fs;
use std::path::{Path, PathBuf};

const RELEASES: &str = "testdata/released";
const RECORDED: &str = "testdata/released/rendered";

fn stored_reports() -> Vec<PathBuf> {
    let mut files = files_of_type(RELEASES, "json");
    files.retain(|file| file.iter().any(|folder| folder == "stored"));
    files.retain(|file| {
        let text = fs::read_to_string(file).unwrap();
        text.contains("\"schema_version\"") && parse(&text).get("command").is_some()
    });
    files
}

/// The report as it is printed by default, and then with all its details.
fn rendered(file: &Path) -> String {
    let report: Report = serde_json::from_str(&fs::read_to_string(file).unwrap()).unwrap();
    let looks = [Look::default(), Look { verbosity: 1, limit: None, ..Look::default() }];

    let texts = looks.map(|look| by_id("text").unwrap().render(&report, &look));
    anstream::adapter::strip_str(&texts.join("\n======== with -v ========\n\n")).to_string()
}

#[test]
fn stored_reports_are_rendered_as_recorded() {
    let reports = stored_reports();
    assert_eq!(reports.len(), 18, "{reports:#?}");

    let mut changed = Vec::new();
    for report in reports {
        let release = report.strip_prefix(RELEASES).unwrap().iter().next().unwrap();
        let name = format!("{}-{}.txt", release.display(), report.file_stem().unwrap().display());
        let recorded = Path::new(RECORDED).join(name);

        let text = rendered(&report);
        if std::env::var_os("UPDATE").is_some() {
            fs::write(&recorded, text).unwrap();
        } else if fs::read_to_string(&recorded).ok() != Some(text) {
            changed.push(recorded);
        }
    }
    assert!(changed.is_empty(), "these texts have changed; UPDATE=1 writes them: {changed:#?}");
}
