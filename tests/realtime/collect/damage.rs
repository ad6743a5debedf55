//! Damage costs the damaged record only, and files that are not provably the collector's are never touched.

use super::{Collector, PROTOBUF, contents, readable, request, stored};
#[cfg(target_os = "linux")]
use crate::kit::skip_without;
use crate::kit::{Desk, Draws, Launch, Ran, Random, causet, until};
use parquet_format::FileMetaData;
use parquet_format::thrift::protocol::TCompactInputProtocol;
use std::collections::BTreeSet;
use std::fs;
use std::ops::Range;
use std::path::Path;
use std::time::SystemTime;

/// A name as the collector and the file exporter of the OpenTelemetry Collector give it.
const NAME: &str = "traces-2024-01-02T03-04-05.678";

/// A segment or its Parquet file, and for each of its records or row groups the bytes and the ids of the spans.
struct Segment {
    name: String,
    bytes: Vec<u8>,
    records: Vec<(Range<usize>, Range<u64>)>,
}

/// Ten requests of different sizes.
fn batches() -> impl Iterator<Item = Range<u64>> {
    (0..10).map(|batch| batch * 100 + 1..batch * 100 + 2 + batch * 7 % 23)
}

impl Segment {
    /// What a killed collector leaves.
    fn collected() -> Self {
        Self::collected_in(&Desk::vacant("store"))
    }

    fn collected_in(store: &Path) -> Self {
        let collector = Collector::start(store, &[]);
        let (mut records, mut end) = (Vec::new(), 0);
        for ids in batches() {
            assert!(collector.send(&request(ids.clone())));
            let length = contents(store).values().map(Vec::len).sum();
            records.push((std::mem::replace(&mut end, length)..length, ids));
        }
        collector.kill();
        let (name, bytes) = contents(store).pop_first().unwrap();
        Self { name, bytes, records }
    }

    /// The same in format version 0.
    fn unversioned() -> Self {
        let (mut bytes, mut records) = (Vec::new(), Vec::new());
        for ids in batches() {
            let (start, message) = (bytes.len(), request(ids.clone()));
            bytes.extend([&(message.len() as u32).to_be_bytes()[..], &message].concat());
            records.push((start..bytes.len(), ids));
        }
        Self { name: format!("{NAME}.otlp"), bytes, records }
    }

    /// What a collector leaves that is stopped: three row groups.
    fn converted() -> Self {
        let store = Desk::vacant("store");
        let collector = Collector::start(&store, &[]);
        assert!(collector.send(&request(1..=2100)));
        collector.stop();
        let (name, bytes) = contents(&store).pop_first().unwrap();
        // The footer tells independently of the markers where the row groups end.
        let length = u32::from_le_bytes(bytes[bytes.len() - 8..][..4].try_into().unwrap()) as usize;
        let mut footer = TCompactInputProtocol::new(&bytes[bytes.len() - 8 - length..], usize::MAX);
        let (mut records, mut start, mut first) = (Vec::new(), 0, 1);
        for group in FileMetaData::read_from_in_protocol(&mut footer).unwrap().row_groups {
            let end = (group.file_offset.unwrap() + group.total_compressed_size.unwrap()) as usize;
            let next = first + group.num_rows as u64;
            records.push((start..end, first..next));
            (start, first) = (end, next);
        }
        assert_eq!(records.len(), 3);
        Self { name, bytes, records }
    }

    /// A store with these bytes in the place of the segment.
    fn store(&self, bytes: &[u8]) -> Desk {
        Desk::with(&[(&self.name, bytes)])
    }

    /// The ids in the records that have none of these bytes.
    fn outside(&self, damage: &Range<usize>) -> BTreeSet<u64> {
        let spared = self.records.iter().filter(|(bytes, _)| bytes.end <= damage.start || damage.end <= bytes.start);
        spared.flat_map(|(_, ids)| ids.clone()).collect()
    }

    /// A truncation, a bit flip anywhere or at the start of a record, or overwritten bytes; and which bytes that affects.
    fn damaged(&self, seed: u64) -> (Vec<u8>, Range<usize>) {
        let mut random = Random::new(seed);
        let mut bytes = self.bytes.clone();
        let header = self.records[random.index(self.records.len())].0.start + random.index(32);
        let at = if seed.is_multiple_of(4) { header } else { random.index(bytes.len()) };
        let end = match seed % 4 {
            0 | 1 => {
                bytes[at] ^= 1 << random.index(8);
                at + 1
            }
            2 => {
                bytes.truncate(at);
                usize::MAX
            }
            _ => {
                let end = bytes.len().min(at + 1 + random.index(512));
                bytes[at..end].fill([0, 0xff, b'{'][random.index(3)]);
                end
            }
        };
        (bytes, at..end)
    }
}

/// `CAUSET_DAMAGES` changes the number of cases.
fn cases() -> u64 {
    std::env::var("CAUSET_DAMAGES").map_or(crate::sized(8, 40), |cases| cases.parse().unwrap())
}

#[test]
fn after_any_damage_and_a_start_every_span_outside_the_damaged_records_is_there() {
    let cases = cases();
    for (version, segment) in [Segment::unversioned(), Segment::collected()].iter().enumerate() {
        let sent = segment.outside(&(0..0));
        // Reading is quick; a start is not.
        for seed in 0..10 * cases {
            let (bytes, damage) = segment.damaged(seed);
            let store = segment.store(&bytes);
            let (before, is_reported) = readable(&store);
            let case = format!("version {version}, seed {seed}, bytes {damage:?}");
            assert!(segment.outside(&damage).is_subset(&before), "{case}");
            if version > 0 {
                assert!(before.is_subset(&sent), "{case}: a span was altered");
                let is_between = segment.records.iter().any(|(record, _)| record.start == bytes.len());
                assert!(is_reported || before == sent || is_between || bytes.len() == 32, "{case}: a silent loss");
            }
            if seed < cases {
                Collector::start(&store, &[]).stop();
                assert_eq!(readable(&store).0, before, "{case}");
            }
        }
    }
}

#[test]
fn after_any_damage_to_a_parquet_file_and_a_start_every_span_outside_the_damaged_row_groups_is_there() {
    let file = Segment::converted();
    let sent = file.outside(&(0..0));
    for seed in 0..cases() / 2 {
        let (bytes, damage) = file.damaged(seed);
        let store = file.store(&bytes);
        Collector::start(&store, &[]).stop();
        let (found, is_reported) = readable(&store);
        let case = format!("seed {seed}, bytes {damage:?}");
        assert!(file.outside(&damage).is_subset(&found) && found.is_subset(&sent), "{case}");
        assert!(damage.len() > 1 || found == sent, "{case}: parity restores a flipped bit");
        assert!(is_reported || found == sent && bytes.len() == file.bytes.len(), "{case}: a silent loss or cut");
        assert!(contents(&store).into_values().eq([bytes]), "{case}");
    }
}

#[test]
fn without_checksums_a_damaged_length_or_beginning_costs_only_its_record() {
    let segment = Segment::unversioned();
    let check = |bytes: Vec<u8>, damage: Range<usize>| {
        let (found, is_reported) = readable(&segment.store(&bytes));
        assert!(segment.outside(&damage).is_subset(&found) && is_reported, "bytes {damage:?}: {} spans", found.len());
    };
    for ((record, _), bit) in segment.records.iter().flat_map(|record| (0..32).map(move |bit| (record, bit))) {
        let (mut bytes, at) = (segment.bytes.clone(), record.start + bit / 8);
        bytes[at] ^= 1 << (bit % 8);
        check(bytes, at..at + 1);
    }
    for (damage, byte) in [(0..144, 0xff), (0..700, 0), (78..189, 0), (85..307, 0), (93..119, 0)] {
        let mut bytes = segment.bytes.clone();
        bytes[damage.clone()].fill(byte);
        check(bytes, damage);
    }
}

#[test]
fn a_segment_that_was_cut_between_records_zeroed_or_removed_is_reported_once() {
    let source = Desk::vacant("store");
    let segment = Segment::collected_in(&source);
    let mark = fs::read(source.join(".causet-end")).unwrap();
    let (whole, end) = (&segment.bytes, segment.records[4].0.end);
    let zeroed = [&whole[..end], &vec![0; whole.len() - end]].concat();
    for bytes in [Some(&whole[..]), Some(&whole[..end]), Some(&zeroed[..]), Some(&[][..]), None] {
        let store = segment.store(bytes.unwrap_or_default());
        if bytes.is_none() {
            fs::remove_file(store.join(&segment.name)).unwrap();
        }
        store.write(".causet-end", &mark);
        let is_reported = || Collector::start(&store, &[]).stop().contains("acknowledged spans are lost");
        assert_eq!((is_reported(), is_reported()), (bytes != Some(&whole[..]), false));
    }
}

#[test]
fn a_damaged_segment_is_kept_and_reported() {
    for segment in [Segment::unversioned(), Segment::collected()] {
        let mut bytes = segment.bytes.clone();
        bytes[segment.records[1].0.start + 1] ^= 1;
        let store = segment.store(&bytes);
        let said = Collector::start(&store, &[]).stop();
        assert!(said.contains("damaged") && said.contains(&segment.name) && said.contains("is kept"), "{said}");
        Collector::start(&store, &[]).stop();
        assert!(contents(&store).into_values().eq([bytes]));
        assert!(readable(&store) == (segment.outside(&(0..0)), true));
    }
}

fn analyze(store: &Path, arguments: &[&str]) -> Ran {
    causet("analyze").args(arguments).arg(store).ran()
}

#[test]
fn a_file_that_is_cut_before_its_first_span_does_not_refuse_the_store() {
    let (segment, parquet) = (Segment::collected(), Segment::converted());
    let store = segment.store(&segment.bytes[..segment.records[5].0.end - 1]);
    let damaged = analyze(&store, &[]).code;
    assert_ne!(damaged, 2);
    store.write(&segment.name, &segment.bytes);
    for (file, extension, cuts) in [(&segment, "otlp", [1, 7, 31, 40]), (&parquet, "parquet", [0, 3, 31, 500])] {
        let stub = store.join(format!("{NAME}.{extension}"));
        for cut in cuts {
            fs::write(&stub, &file.bytes[..cut]).unwrap();
            analyze(&store, &[]).says(NAME).assert_exit(&[damaged], (extension, cut));
            assert_eq!(readable(&store), (segment.outside(&(0..0)), true));
        }
        assert_eq!((analyze(&store, &["--strict"]).code, analyze(&stub, &[]).code), (2, 2));
        fs::remove_file(stub).unwrap();
    }
}

#[test]
fn a_cut_parquet_file_is_still_the_collectors_own_and_does_not_hide_its_segment() {
    let segment = Segment::collected();
    let store = segment.store(&segment.bytes);
    Collector::start(&store, &[]).stop();
    let (name, whole) = contents(&store).pop_first().unwrap();
    store.write(&name, &whole[..100]);
    store.write(&segment.name, &segment.bytes);
    assert_eq!(readable(&store), (segment.outside(&(0..0)), true));
    Collector::start(&store, &[]).stop();
    assert_eq!((contents(&store).len(), readable(&store)), (1, (segment.outside(&(0..0)), false)));
    store.write(&name, &whole[..100]);
    age(&store);
    assert!(Collector::start(&store, &["--keep", "7d"]).stop().contains("note: deleted"));
    assert!(contents(&store).is_empty());
}

fn convert(input: &Path, to: &str) -> Vec<u8> {
    let output = causet(&["convert", "--to", to]).arg(input).output().unwrap();
    assert!(output.status.success());
    output.stdout
}

fn age(store: &Path) {
    for name in contents(store).keys() {
        fs::File::open(store.join(name)).unwrap().set_modified(SystemTime::UNIX_EPOCH).unwrap();
    }
}

#[test]
fn files_of_others_are_never_changed_or_deleted() {
    let own = Segment::collected();
    let store = own.store(&own.bytes);
    Collector::start(&store, &[]).stop();
    let (archive, archived) = contents(&store).pop_first().unwrap();
    let sample = Path::new("testdata/traces/otlp/sample.jsonl");
    let kinds = [
        ("otlp", fs::read(sample).unwrap()),
        ("otlp", convert(sample, "otlp-proto")),
        ("otlp", fs::read("testdata/traces/collector/proto-zstd.frames").unwrap()),
        ("otlp", Segment::unversioned().bytes),
        ("otlp", own.bytes),
        ("otlp", Vec::new()),
        ("parquet", convert(sample, "parquet")),
        ("parquet", archived),
        ("parquet", b"notes".to_vec()),
    ];
    for (at, (extension, bytes)) in kinds.iter().enumerate() {
        for stem in [format!("traces-golden{at}"), format!("traces-2024-01-02T03-04-05.00{at}")] {
            store.write(format!("{stem}.{extension}"), bytes);
        }
    }
    let hidden = [".lock", ".archiving", ".causet-end"].map(|name| store.join(name));
    hidden.iter().for_each(|path| fs::write(path, "notes").unwrap());
    age(&store);
    let mut others = contents(&store);
    others.remove(&archive);
    let collector = Collector::start(&store, &["--keep", "7d", "--keep-size", "1MiB"]);
    until("the old archive is deleted", || !store.join(&archive).exists());
    assert!(collector.send(&request([5000])));
    let said = collector.stop();
    let mut after = contents(&store);
    assert!(after.extract_if(.., |name, _| !others.contains_key(name)).all(|(name, _)| name.ends_with(".parquet")));
    assert!(after == others, "{:?}", after.keys());
    assert!(hidden.iter().all(|path| fs::read(path).unwrap() == b"notes"));
    let deletions: Vec<&str> = said.lines().filter(|line| line.starts_with("note: deleted")).collect();
    assert!(deletions.len() == 1 && deletions[0].contains(&archive), "{said}");
}

#[test]
fn a_segment_is_not_given_up_for_a_parquet_file_that_only_has_its_name() {
    let segment = Segment::collected();
    let store = segment.store(&segment.bytes);
    let namesake = store.join(&segment.name).with_extension("parquet");
    fs::write(namesake, convert(Path::new("testdata/traces/otlp/sample.jsonl"), "parquet")).unwrap();
    let before = contents(&store);
    Collector::start(&store, &[]).stop();
    assert!(contents(&store) == before);
    assert!(segment.outside(&(0..0)).is_subset(&readable(&store).0));
}

#[test]
fn a_segment_is_not_given_up_for_the_parquet_file_of_its_beginning() {
    let segment = Segment::collected();
    let store = segment.store(&segment.bytes[..segment.records[4].0.end]);
    Collector::start(&store, &[]).stop();
    store.write(&segment.name, &segment.bytes);
    Collector::start(&store, &[]).stop();
    assert_eq!((contents(&store).len(), readable(&store).0), (1, segment.outside(&(0..0))));
}

#[test]
fn a_damaged_parquet_file_is_not_given_up_for_a_shorter_segment() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &[]);
    assert!(collector.send(&request([1])));
    let (segment, beginning) = contents(&store).pop_first().unwrap();
    assert!(collector.send(&request(2..=2100)));
    collector.stop();
    let (parquet, whole) = contents(&store).pop_first().unwrap();
    store.write(parquet, &whole[..whole.len() * 3 / 5]);
    store.write(segment, beginning);
    let before = contents(&store);
    assert!(readable(&store).0.len() >= 1000);
    assert!(Collector::start(&store, &[]).stop().contains("both are kept"));
    assert!(contents(&store) == before);
}

#[test]
fn a_store_of_which_nothing_is_left_is_an_error() {
    let parquet = Segment::converted();
    let store = parquet.store(&parquet.bytes[..31]);
    store.write(".lock", "");
    analyze(&store, &[]).exits(2);
}

#[test]
fn a_cut_segment_of_version_0_takes_nothing_from_the_next_file() {
    let (old, new) = (Segment::unversioned(), Desk::vacant("store"));
    let collector = Collector::start(&new, &[]);
    assert!(collector.send(&request([77_777])));
    let mut next = contents(&new);
    collector.stop();
    next.extend(contents(&new));
    let last = old.records.last().unwrap().0.clone();
    for ((name, bytes), end) in next.iter().flat_map(|file| (last.end - 70..last.end).map(move |end| (file, end))) {
        let store = old.store(&old.bytes[..end]);
        store.write(name, bytes);
        let found = readable(&store).0;
        assert!(found.contains(&77_777) && old.outside(&last).is_subset(&found), "{name}, {end} bytes");
    }
}

#[test]
fn a_store_of_version_0_takes_new_spans() {
    let (released, store) = (Path::new("testdata/released/ad4881a/stored/store"), Desk::vacant("store"));
    fs::create_dir_all(&store).unwrap();
    contents(released).iter().for_each(|(name, bytes)| fs::write(store.join(name), bytes).unwrap());
    let mut expected = stored(released);
    assert_eq!(expected.len(), 16);
    let collector = Collector::start(&store, &["--keep", "7d"]);
    assert!(collector.send(&request([77_777])));
    assert!(collector.stop().contains("warning: --keep and --keep-size do not apply"));
    expected.push(77_777);
    expected.sort_unstable();
    assert_eq!(stored(&store), expected);
}

#[test]
fn a_newer_version_is_refused() {
    let segment = Segment::collected();
    let mut bytes = segment.bytes[..32].to_vec();
    bytes[11] += 1;
    let checksum = crc32c::crc32c(&bytes[..28]);
    bytes[28..].copy_from_slice(&checksum.to_be_bytes());
    let store = segment.store(&bytes);
    let ports = ["--listen=grpc=127.0.0.1:0", "--listen=http=127.0.0.1:0", "--listen=page=127.0.0.1:0"];
    for verb in [&[&["collect", "--timeout", "1s"][..], &ports, &["--store"]].concat()[..], &["analyze"]] {
        causet(verb).arg(&store).ran().exits(2).says("format version 2 is newer");
    }
    assert!(contents(&store).into_values().eq([bytes]));
}

/// The limit on the size of files has the same effect as a full disk: a small segment fits, but its Parquet file does not.
#[cfg(target_os = "linux")]
#[test]
fn a_conversion_that_fills_the_disk_is_cleaned_up_and_readiness_tells_the_truth() {
    skip_without!(&["bash", "prlimit"]);
    let store = Desk::vacant("store");
    let collector = Collector::limited(&store, 8, &[]);
    assert!(collector.send(&request(1..=3)));
    assert!(collector.stop().contains("was not converted to Parquet"));
    assert!(!store.join(".archiving").exists());
    // As after a crash during the conversion.
    store.write(".archiving", b"PAR1 and so on");
    let collector = Collector::limited(&store, 8, &[]);
    assert_eq!(collector.get("/readyz", "").0, 200);
    assert_eq!(collector.post("/v1/traces", PROTOBUF, &request(100..1000)).unwrap().0, 503);
    assert_eq!((collector.get("/readyz", "").0, collector.get("/healthz", "").0), (503, 200));
    collector.lift_limit();
    until("it is ready without any request", || collector.get("/readyz", "").0 == 200);
    assert!(collector.send(&request([4])));
    collector.stop();
    Collector::start(&store, &[]).stop();
    assert!(contents(&store).keys().all(|name| name.ends_with(".parquet")) && !store.join(".archiving").exists());
    assert_eq!(stored(&store), [1, 2, 3, 4]);
    let full = Collector::limited(&store, 0, &[]);
    assert_eq!(full.get("/readyz", "").0, 503, "before any request");
    full.stop();
}

#[cfg(target_os = "linux")]
#[test]
fn what_was_acknowledged_from_memory_waits_for_a_full_disk() {
    skip_without!(&["bash", "prlimit"]);
    let store = Desk::vacant("store");
    let collector = Collector::limited(&store, 0, &["--durability", "memory"]);
    assert!(collector.send(&request([1])));
    // The answer comes after the attempt to write.
    assert_eq!(collector.get("/readyz", "").0, 503);
    assert!(!collector.send(&request([2])));
    collector.lift_limit();
    collector.stop();
    assert_eq!(stored(&store), [1]);
}

#[cfg(target_os = "linux")]
#[test]
fn losing_what_was_acknowledged_from_memory_is_an_error() {
    skip_without!(&["bash"]);
    let store = Desk::vacant("store");
    let collector = Collector::limited(&store, 0, &["--durability", "memory"]);
    assert!(collector.send(&request([1])));
    let said = collector.stop_with(2);
    assert!(said.contains("1 of the requests that were acknowledged from memory could not be stored"), "{said}");
}
