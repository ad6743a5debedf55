//! What is stored after a crash, a power failure, on a full disk, and when the store exceeds its limits.

use super::{Collector, PROTOBUF, TRACES, framed, post, request, stored};
#[cfg(target_os = "linux")]
use crate::kit::skip_without;
use crate::kit::{Desk, until};
use causet_checkers::verdict::CauseKind;
use causet_collect::{Addresses, CollectOptions, Durability, Publish, StoreOptions};
use causet_pipeline::Context;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::channel;
use std::time::{Duration, SystemTime};

/// Ends a collector again and again while it receives; returns the ids of the acknowledged spans.
fn crash(rounds: u64, start: impl Fn() -> Collector, after: impl Fn(u64)) -> BTreeSet<u64> {
    const SENDERS: u64 = 3;
    let (mut acknowledged, mut next) = (BTreeSet::new(), 1);
    for round in 0..rounds {
        let collector = start();
        let (first, count) = (next, AtomicU64::new(0));
        std::thread::scope(|scope| {
            let send = |sender: u64| {
                let (collector, count) = (&collector, &count);
                move || {
                    let mut done = Vec::new();
                    // Requests of different sizes end at different places of a write.
                    for request_number in 0.. {
                        let start = first + (request_number * SENDERS + sender) * 100;
                        let ids = start..start + 1 + start % 97;
                        if !collector.send(&request(ids.clone())) {
                            return done;
                        }
                        count.fetch_add(ids.end - ids.start, Ordering::Relaxed);
                        done.extend(ids);
                    }
                    done
                }
            };
            let senders: Vec<_> = (0..SENDERS).map(|sender| scope.spawn(send(sender))).collect();
            // On a busy computer, the first response may take long.
            while count.load(Ordering::Relaxed) < 20 && senders.iter().any(|sender| !sender.is_finished()) {
                std::thread::sleep(Duration::from_millis(1));
            }
            std::thread::sleep(Duration::from_millis(round * 7 % 60));
            collector.signal("-KILL");
            for sender in senders {
                acknowledged.extend(sender.join().unwrap());
            }
        });
        next = first + 1_000_000;
        collector.kill();
        after(round);
    }
    acknowledged
}

/// How often a test ends a collector. `CAUSET_CRASHES` changes it.
fn rounds(usual: u64) -> u64 {
    std::env::var("CAUSET_CRASHES").map_or(usual, |rounds| rounds.parse().unwrap())
}

/// Nothing that was acknowledged is lost, and nothing is there that was not sent.
fn assert_kept(store: &Path, acknowledged: &BTreeSet<u64>) {
    // The next start removes an unfinished message.
    Collector::start(store, &[]).stop();
    let found: BTreeSet<u64> = stored(store).into_iter().collect();
    assert!(acknowledged.len() > 100, "{}", acknowledged.len());
    assert_eq!(acknowledged.difference(&found).count(), 0);
    assert!(found.iter().all(|id| (id - 1) % 100 <= 97), "spans that nobody sent");
}

#[test]
fn a_crash_loses_nothing_that_was_acknowledged() {
    let store = Desk::vacant("store");
    let acknowledged = crash(rounds(15), || Collector::start(&store, &[]), |_| {});
    assert_kept(&store, &acknowledged);
}

/// Changes a store to what a power failure would have left of it, according to the log that `power.c` wrote.
fn lose_power(store: &Path, round: u64) {
    let (mut sizes, mut names) = (BTreeMap::new(), BTreeMap::new());
    let text = fs::read_to_string(store.with_extension("log")).unwrap_or_default();
    for line in text.lines().filter_map(|line| line.strip_suffix("/end")) {
        let words: Vec<&str> = line.split('/').collect();
        match words[0] {
            "size" => drop(sizes.insert((words[1], words[2]), words[3].parse::<u64>().unwrap())),
            // Two threads may have recorded in another order than they looked.
            _ => names.extend(words[1..].chunks(2).map(|entry| (entry[0], entry[1]))),
        }
    }
    for file in fs::read_dir(store).unwrap() {
        let path = file.unwrap().path();
        let about = fs::metadata(&path).unwrap();
        let inode = std::os::unix::fs::MetadataExt::ino(&about).to_string();
        let created = about.created().unwrap().duration_since(SystemTime::UNIX_EPOCH).unwrap();
        let created = format!("{}{:09}", created.as_secs(), created.subsec_nanos());
        if names.get(path.file_name().unwrap().to_str().unwrap()) != Some(&&*inode) {
            fs::remove_file(&path).unwrap();
            continue;
        }
        let durable = sizes.get(&(&*inode, &*created)).copied().unwrap_or(0);
        let mut content = fs::read(&path).unwrap();
        let durable = content.len().min(durable as usize);
        // What was not synchronized may be there, or only its length, or neither.
        match round % 3 {
            0 => content.truncate(durable),
            1 => content[durable..].fill(0),
            _ => content.truncate((durable + content.len()) / 2),
        }
        fs::write(&path, content).unwrap();
    }
}

#[cfg(target_os = "linux")]
#[test]
fn a_power_failure_loses_nothing_that_was_acknowledged_from_the_disk() {
    let start = |store: &Path, durability: &str| Collector::run(super::recorded(store, durability));
    let store = Desk::vacant("store");
    let acknowledged = crash(rounds(9), || start(&store, "disk"), |round| lose_power(&store, round));
    assert_kept(&store, &acknowledged);
    // Without waiting for the disk, it would be lost. Otherwise, this test would prove nothing.
    let store = Desk::vacant("store");
    let collector = start(&store, "os");
    assert!(collector.send(&request([1])));
    collector.kill();
    lose_power(&store, 0);
    assert_eq!(stored(&store), [0; 0]);
}

/// The limit on the size of files has the same effect as a full disk.
#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_throttles_and_recovers() {
    skip_without!(&["bash", "prlimit"]);
    let store = Desk::vacant("store");
    let collector = Collector::limited(&store, 64, &[]);
    let sent =
        (0..100).take_while(|batch| collector.send(&request(batch * 100 + 1..=batch * 100 + 100))).count() as u64;
    assert!((1..100).contains(&sent), "{sent}");
    let headers = "content-type: application/x-protobuf\r\n";
    let (status, head, _) = collector.post("/v1/traces", headers, &request(1..1000)).unwrap();
    assert_eq!((status, head.contains("retry-after: 1")), (503, true), "{head}");
    let (code, message, _) = collector.call(TRACES, "gzip", framed(&request(1..1000), false));
    assert_eq!((&*code, message.contains("can't store spans")), ("14", true), "{message}");
    collector.lift_limit();
    assert!(collector.send(&request(50_000..=50_010)));
    let said = collector.stop();
    assert!(said.contains("senders are asked to try again later") && said.contains("can be stored again"), "{said}");
    assert_eq!(stored(&store), (1..=sent * 100).chain(50_000..=50_010).collect::<Vec<_>>());
}

#[cfg(unix)]
#[test]
fn what_is_written_to_a_deleted_file_is_not_acknowledged() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &[]);
    assert!(collector.send(&request([1])));
    let segment = fs::read_dir(&store).unwrap().map(|file| file.unwrap().path());
    segment.filter(|path| path.extension().is_some()).for_each(|path| fs::remove_file(path).unwrap());
    assert!(!collector.send(&request([2])));
    assert!(collector.send(&request([3])));
    collector.stop();
    assert_eq!(stored(&store), [3]);
}

/// Ends a collector, also when the test fails.
struct Stop(Context);

impl Drop for Stop {
    fn drop(&mut self) {
        self.0.stop().raise(CauseKind::Cancelled);
    }
}

/// Collects into a store with these limits until `is_done`, and sends requests meanwhile.
fn collect_with(store: StoreOptions, requests: u64, is_done: impl Fn() -> bool) {
    let folder = store.folder.clone();
    let any = std::net::SocketAddr::from(([127, 0, 0, 1], 0));
    let addresses = Addresses { grpc: any, http: any, page: any };
    let options = CollectOptions { addresses, store: Some(store), ..CollectOptions::default() };
    let (started, addresses) = channel();
    std::thread::scope(|scope| {
        let stop = Stop(Context::default());
        let context = stop.0.clone();
        let publish: Publish = Arc::new(|_| {});
        let started = move |open: &Addresses| started.send(open.http.to_string()).unwrap();
        scope.spawn(move || options.run(&context, &publish, started).unwrap());
        let http = addresses.recv().unwrap();
        // Meanwhile, the store can be read without an error.
        let (reading, folder) = (stop.0.clone(), folder.as_path());
        scope.spawn(move || {
            while reading.stopped().is_none() {
                stored(folder);
                std::thread::sleep(Duration::from_millis(5));
            }
        });
        for batch in 0..requests {
            let ids = batch * 100 + 1..=batch * 100 + 100;
            assert_eq!(post(&http, "/v1/traces", PROTOBUF, &request(ids)).unwrap().0, 200);
        }
        until("the limits of the store are applied", is_done);
    });
}

/// The files of a store with this extension, the oldest first.
fn files(store: &Path, extension: &str) -> Vec<PathBuf> {
    let all = fs::read_dir(store).into_iter().flatten().map(|file| file.unwrap().path());
    let mut files: Vec<_> = all.filter(|path| path.extension().is_some_and(|end| end == extension)).collect();
    files.sort();
    files
}

/// Whether all spans up to this one were written, and at most the open segment is not converted.
fn is_archived(store: &Path, last: u64) -> bool {
    stored(store).last() == Some(&last) && files(store, "otlp").len() <= 1
}

#[cfg(target_os = "linux")]
#[test]
fn requests_that_pile_up_do_not_make_a_segment_larger() {
    let store = Desk::vacant("store");
    let gate = store.with_extension("gate");
    let mut command = super::recorded(&store, "memory");
    command.args(["--keep-size", "120KB"]).env("CAUSET_GATE", &gate);
    let collector = Collector::run(command);
    fs::write(&gate, "").unwrap();
    (0..30).for_each(|batch| assert!(collector.send(&request(batch * 100 + 1..=batch * 100 + 100))));
    fs::remove_file(&gate).unwrap();
    until("the segments are converted", || is_archived(&store, 3000));
    collector.stop();
    // Six requests fill a quarter of the store.
    let counts: Vec<usize> = files(&store, "parquet").iter().map(|file| stored(file).len()).collect();
    assert!(counts.len() >= 2 && counts.iter().all(|count| *count == 600), "{counts:?}");
}

#[test]
fn the_oldest_traces_are_deleted_above_a_size_and_an_age() {
    let store = Desk::vacant("store");
    let files = |extension: &str| files(&store, extension);
    let size =
        || files("parquet").iter().filter_map(|path| fs::metadata(path).ok()).map(|about| about.len()).sum::<u64>();
    let limits = StoreOptions {
        durability: Durability::Memory,
        segment_bytes: 30_000,
        keep_bytes: Some(120_000),
        ..StoreOptions::new(&*store)
    };
    // An acknowledgment from memory does not mean that anything is in the folder yet.
    collect_with(limits, 100, || is_archived(&store, 10_000) && size() <= 120_000);
    assert!(size() <= 120_000, "{} bytes after the last conversion", size());
    let kept = stored(&store);
    // The latest ones are there without a gap.
    assert!((1000..10_000).contains(&kept.len()), "{}", kept.len());
    assert_eq!(kept, (10_001 - kept.len() as u64..=10_000).collect::<Vec<_>>());
    let oldest = files("parquet").remove(0);
    let long_ago = SystemTime::UNIX_EPOCH + Duration::from_secs(8 * 24 * 3600);
    fs::File::options().append(true).open(&oldest).unwrap().set_modified(long_ago).unwrap();
    let limits = StoreOptions { keep_age: Some(Duration::from_secs(7 * 24 * 3600)), ..StoreOptions::new(&*store) };
    let before = files("parquet").len();
    collect_with(limits, 0, || !oldest.exists());
    assert_eq!(files("parquet").len(), before - 1);
}

fn size(store: &Path) -> u64 {
    fs::read_dir(store).unwrap().filter_map(|file| Some(file.ok()?.metadata().ok()?.len())).sum()
}

/// Leaves a segment for each of these requests, as a collector does that never gets to convert one.
fn unconverted(store: &Path, requests: impl Iterator<Item = Vec<u8>>) {
    use causet_formats::traces::otlp::segment::{FileKind, StoreName, append_record};
    fs::create_dir_all(store).unwrap();
    for (time, request) in (1_700_000_000_000..).zip(requests) {
        let mut bytes = Vec::new();
        [&[][..], &request].into_iter().for_each(|message| append_record(&mut bytes, time, message));
        fs::write(store.join(StoreName { time, kind: FileKind::Segment }.file_name()), bytes).unwrap();
    }
}

#[test]
fn segments_that_wait_for_their_conversion_count_and_the_oldest_go() {
    let store = Desk::vacant("store");
    unconverted(&store, (0..40).map(|batch| request(batch * 1000 + 1..=batch * 1000 + 1000)));
    assert!(size(&store) > 2_000_000);
    let collector = Collector::start(&store, &["--keep-size", "400KB"]);
    assert!(size(&store) <= 500_000, "{}", size(&store));
    collector.stop();
    let kept = stored(&store);
    assert!(kept.len() >= 3000 && kept.iter().copied().eq(40_001 - kept.len() as u64..=40_000), "{}", kept.len());
}

#[cfg(target_os = "linux")]
#[test]
fn senders_are_refused_while_the_conversion_is_stuck() {
    let store = Desk::vacant("store");
    unconverted(&store, (0..2).map(|batch| request(batch * 1000 + 1..=batch * 1000 + 1000)));
    let (gate, keep) = (store.with_extension("gate"), (size(&store) * 3 / 2).to_string());
    fs::write(&gate, "").unwrap();
    let mut command = super::recorded(&store, "memory");
    command.args(["--keep-size", &keep]).env("CAUSET_GATE", &gate);
    let collector = Collector::run(command);
    let (status, head, _) = collector.post("/v1/traces", PROTOBUF, &request([2001])).unwrap();
    assert_eq!((status, head.contains("retry-after")), (429, true), "{head}");
    assert!(collector.metric("causet_backlog_bytes") > 0 && collector.metric("causet_delayed_requests_total") == 1);
    fs::remove_file(&gate).unwrap();
    until("spans are taken again", || collector.send(&request([2001])));
    collector.stop();
    assert_eq!(stored(&store).last(), Some(&2001));
}

#[test]
fn small_files_are_merged_while_they_are_read_and_the_page_finds_their_traces() {
    let store = Desk::vacant("store");
    unconverted(&store, (0..17).map(|batch| request(batch * 10 + 1..=batch * 10 + 10)));
    let collector = Collector::start(&store, &[]);
    until("the files are merged", || {
        assert_eq!(stored(&store), (1..=170).collect::<Vec<_>>());
        collector.metric("causet_merged_files_total") == 16
    });
    assert_eq!(files(&store, "parquet").len(), 3);
    assert!(collector.get("/", "").1.contains("<form id=\"search\" action=\"/analysis\""));
    for path in [format!("/trace/{:032x}", 25), format!("/trace?id={:016x}+", 170)] {
        let (status, page) = collector.get(&path, "");
        assert!(status == 200 && page.contains("GET /cart"), "{path}: {status}");
    }
    assert_eq!(collector.get(&format!("/trace/{:032x}", 171), ""), (404, "no such trace in the store\n".to_owned()));
}

#[test]
fn the_copies_of_an_interrupted_merge_are_deleted_and_nothing_else() {
    use causet_formats::traces::otlp::segment::{FileKind, StoreName};
    let store = Desk::vacant("store");
    fs::create_dir_all(&store).unwrap();

    // The fourth file is merged from the two before it, and from others that are gone. The first has one span of its own.
    for (time, ids) in (1_700_000_000_000..).zip([10..=20, 31..=40, 41..=50, 11..=60, 61..=70]) {
        let spans = causet_pipeline::read_bytes("request", &request(ids), &Default::default()).spans;
        let content = causet_formats::traces::parquet::encode(&spans, time).unwrap();
        store.write(StoreName { time, kind: FileKind::Parquet }.file_name(), content);
    }

    let collector = Collector::start(&store, &[]);
    until("the copies are deleted", || files(&store, "parquet").len() <= 3);
    collector.stop();
    assert_eq!(stored(&store), (10..=70).collect::<Vec<_>>());
}

#[test]
fn a_hangup_ends_the_collector_cleanly() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &["--durability", "memory"]);
    assert!(collector.send(&request([1, 2])));
    // Under `nohup` the signal is ignored, so SIGTERM follows. Unhandled, it would be fatal first.
    collector.signal("-HUP");
    collector.stop();
    assert_eq!(stored(&store), [1, 2]);
}
