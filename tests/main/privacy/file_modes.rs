//! Who can read the files that hold unredacted data.

use crate::kit::secrets::traces;
use crate::kit::{Desk, binary, isolated};
use causet_formats::durable::lock_folder;
use causet_formats::owner_only::append_like;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;

fn mode(desk: &Desk, name: &str) -> u32 {
    fs::metadata(desk.join(name)).unwrap().permissions().mode() & 0o777
}

fn set_mode(desk: &Desk, name: &str, mode: u32) {
    fs::set_permissions(desk.join(name), Permissions::from_mode(mode)).unwrap();
}

/// The mode of the output, under the usual umask.
fn converted(desk: &Desk, inputs: &str, output: &str) -> u32 {
    let script = format!("umask 022; exec \"$0\" convert {inputs} --to otlp-json={output}");
    let ran = isolated("sh").current_dir(desk).args(["-c", &script]).arg(binary()).output().unwrap();
    assert!(ran.status.success(), "{ran:?}");
    mode(desk, output)
}

#[test]
fn a_converted_file_is_no_more_readable_than_its_inputs() {
    let desk = Desk::new();
    for (name, mode) in [("public", 0o644), ("private", 0o600), ("team", 0o640), ("store/a.json", 0o644)] {
        desk.write(name, traces(0, 1, 1));
        set_mode(&desk, name, mode);
    }
    set_mode(&desk, "store", 0o700);

    assert_eq!(converted(&desk, "public", "replaced"), 0o644);
    assert_eq!(converted(&desk, "private", "replaced"), 0o600);
    assert_eq!(converted(&desk, "public", "replaced"), 0o600);
    for (at, inputs) in ["public private", "team", "store", "store/a.json", "- <private"].into_iter().enumerate() {
        assert_eq!(converted(&desk, inputs, &format!("new-{at}")), 0o600, "{inputs}");
    }
    assert_eq!(converted(&desk, "store/a.json", "store/b.json"), 0o644);
}

/// Stores, the traces of `gate --run` and data directories are all opened by this function.
#[test]
fn a_new_store_is_private_and_an_existing_one_keeps_its_mode() {
    let desk = Desk::new();
    lock_folder(&desk.join("below/store"), "lock").unwrap().unwrap();
    assert_eq!(mode(&desk, "below/store"), 0o700);

    set_mode(&desk, "below/store", 0o750);
    lock_folder(&desk.join("below/store"), "lock").unwrap().unwrap();
    assert_eq!(mode(&desk, "below/store"), 0o750);
}

#[test]
fn a_witness_and_an_unredacted_report_are_no_more_readable_than_their_history() {
    let desk = Desk::new();
    let history = r#"{"process":"a","f":"put","key":"x","input":1,"call":1,"return":2}
        {"process":"b","f":"get","key":"x","output":1,"call":3,"return":4}"#;
    desk.write("history", history);

    for (of_history, expected) in [(0o644, 0o644), (0o600, 0o600)] {
        set_mode(&desk, "history", of_history);
        for options in ["--witness witness --report json=redacted", "--show-values --report json=unredacted"] {
            let script = format!("umask 022; exec \"$0\" check history {options}");
            isolated("sh").current_dir(&desk).args(["-c", &script]).arg(binary()).output().unwrap();
        }
        assert_eq!(["witness", "unredacted", "redacted"].map(|name| mode(&desk, name)), [expected, expected, 0o644]);
    }
}

/// `serve --traces` opens its file with this function.
#[test]
fn appended_spans_are_as_private_as_the_data_directory() {
    let desk = Desk::new();
    desk.write("data/log", "");
    desk.write("old", "kept");
    set_mode(&desk, "old", 0o644);

    set_mode(&desk, "data", 0o755);
    append_like(&desk.join("old"), &desk.join("data")).unwrap();
    assert_eq!(mode(&desk, "old"), 0o644);

    set_mode(&desk, "data", 0o700);
    for name in ["old", "new"] {
        append_like(&desk.join(name), &desk.join("data")).unwrap();
        assert_eq!(mode(&desk, name), 0o600, "{name}");
    }
    assert_eq!(desk.read("old"), "kept");
}
