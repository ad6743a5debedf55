//! Each limit for inputs refuses what is past it, and names the option that raises it.

use super::STALE;
use super::archives::zip;
use crate::kit::Desk;
#[cfg(target_os = "linux")]
use crate::kit::{Launch, Ran, binary, isolated, skip_without};

#[test]
fn a_value_a_blank_stretch_nesting_and_members_have_limits() {
    let span = |name: &str| {
        format!(
            r#"{{"resourceSpans":[{{"scopeSpans":[{{"spans":[{{"traceId":"{:032}","spanId":"{:016}","name":"{name}"}}]}}]}}]}}"#,
            1, 1
        )
    };
    let (long, blank) = (span(&"x\\\"".repeat(1 << 20)), span("x") + &"\n".repeat(3 << 20));
    let late = "\n".repeat(3 << 20) + &span("x");
    let deep = STALE.replace("\"input\":2", &format!("\"input\":{}2{}", "[".repeat(200), "]".repeat(200)));
    let many = zip(&["a", "b", "c"].map(|name| (name, STALE.as_bytes())));
    let files = [
        ("long", long.as_bytes()),
        ("blank", blank.as_bytes()),
        ("deep", deep.as_bytes()),
        ("many", &many),
        ("late", late.as_bytes()),
    ];
    let folder = Desk::with(&files);
    for file in ["long", "blank", "late"] {
        folder.run(&format!("query {file} --input-limit value=1MiB")).exits(2).says("--input-limit value=SIZE");
        folder.run(&format!("query {file} --input-limit value=4MiB")).exits(0);
    }
    folder.run("check deep").exits(3).says("line 2").says("--input-limit nesting=N");
    folder.run("check deep --input-limit nesting=200").exits(3).says("does not matter, the property is violated");
    folder.run("check many --input-limit members=2").exits(2).says("--input-limit members=N");
    folder.run("check many --input-limit members=3").exits(1);
    folder.run("check many --input-limit member=3").exits(2).says("did you mean `members`");
}

#[test]
fn a_compression_bomb_is_refused() {
    // 20 GB.
    let bomb = zstd::encode_all(&vec![0; 20 << 20][..], 1).unwrap().repeat(1000);
    Desk::with(&[("x", &bomb)]).run("analyze x").exits(2).says("--input-limit expansion=N");
}

#[test]
#[cfg(target_os = "linux")]
fn the_default_memory_limit_respects_the_address_space() {
    skip_without!(&["prlimit"]);
    let operations = zstd::encode_all(
        STALE.replace("\"input\":2", &format!("\"input\":\"{}\"", "x".repeat(3000))).repeat(1000).as_bytes(),
        1,
    )
    .unwrap()
    .repeat(3000);
    let folder = Desk::with(&[("x", &operations)]);
    let arguments = "check x --threads 1 --input-limit expansion=100000";
    with_address_space(900_000_000, &folder, arguments).exits(3).says("--max-memory sets");
}

#[cfg(target_os = "linux")]
fn with_address_space(bytes: u64, folder: &Desk, arguments: &str) -> Ran {
    isolated("prlimit").arg(format!("--as={bytes}")).arg(binary()).args(arguments.split(' ')).current_dir(folder).ran()
}

#[test]
#[cfg(target_os = "linux")]
fn an_allocation_beyond_the_address_space_is_reported() {
    skip_without!(&["prlimit"]);
    // One value of 2 GB. The memory limit is too high to stop the reader first.
    let value = zstd::encode_all(&vec![b'x'; 20 << 20][..], 1).unwrap().repeat(100);
    let start = zstd::encode_all(format!("{STALE}{{\"process\":1,\"input\":\"").as_bytes(), 1).unwrap();
    let folder = Desk::with(&[("x", &[start, value].concat())]);

    let arguments =
        "check x --threads 1 --max-memory 100GB --input-limit expansion=1000000 --input-limit value=4GB --report json";
    let report = with_address_space(600_000_000, &folder, arguments).exits(3).json();
    assert!(report["cause"]["detail"].as_str().unwrap().contains("ulimit -v"), "{report}");
}
