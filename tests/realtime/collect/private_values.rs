//! The live page and the printed findings hide private values; the store keeps them.

use super::*;
use crate::kit::secrets::{CONFIG, leak, traces, unpacked};
use crate::kit::{Desk, causet};

#[test]
fn only_the_store_has_secrets_unless_they_are_asked_for() {
    for shows_values in [false, true] {
        let folder = Desk::with(&[("causet.toml", CONFIG)]);

        let mut command = causet("collect --store data --max-delay 100ms");
        command.args(shows_values.then_some("--show-values"));
        command.current_dir(&folder).stdout(std::fs::File::create(folder.join("news")).unwrap());
        let collector = Collector::run(command);
        let sent = collector.post("/v1/traces", "content-type: application/json\r\n", traces(0, 20, 10).as_bytes());
        assert_eq!(sent.unwrap().0, 200);

        let mut pages = (0..600).map(|_| {
            std::thread::sleep(Duration::from_millis(100));
            unpacked(&collector.get("/", "").1)
        });
        let page = pages.find(|page| page.contains("text/harmless")).expect("the page shows the traces");
        let trace = unpacked(&collector.get(&format!("/trace/{:032x}", 15), "").1);
        let printed = collector.stop() + &folder.read("news");
        for output in [page, trace, printed] {
            assert_eq!(leak(&output).is_some(), shows_values, "{:?}", leak(&output));
        }

        assert!(leak(&folder.run("convert data --to otlp-json").stdout).is_some());
    }
}
