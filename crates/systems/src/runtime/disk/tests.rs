//! Folders across restarts, copies of the log, and seeded damage.

use super::*;
use crate::algorithms::common::keyspace::{Keyspace, MAX_DELETIONS};
use crate::algorithms::common::multi_key::{EXEC, MultiKv, Update};
use crate::algorithms::common::{Assembly, Datum, Outgoing, Pacing, Reassembled, Request, StateMachine, Store};
use crate::node::database::{Commit, Spill, Spilled};
use crate::node::{ClientOperation, Part, Random, codec};
use causet_checkers::history::Value;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::Path;

pub(super) fn empty_folder(name: &str) -> PathBuf {
    let path = std::env::temp_dir().join(format!("causet-{name}-{}", std::process::id()));
    let _ = fs::remove_dir_all(&path);
    path
}

fn open(path: &Path) -> Folder {
    Folder::open(path, &Claim::default(), 0, &drop).unwrap()
}

fn persist(folder: &mut Folder, data: DiskWrite) {
    folder.write(&[NewWrite { barrier: Barrier(0), persist: 0, data, stamp: None }], None).unwrap();
}

fn blob(name: &str, byte: Option<u8>) -> DiskWrite {
    DiskWrite::Blob { name: name.to_owned(), bytes: byte.map(|byte| vec![byte; LARGE]) }
}

#[test]
fn a_file_whose_number_was_freed_before_survives_a_restart() {
    let path = empty_folder("blobs");
    for data in [blob("a", Some(1)), blob("a", None), blob("b", Some(2))] {
        persist(&mut open(&path), data);
    }
    assert_eq!(open(&path).load("b"), Some(vec![2; LARGE]));
    fs::remove_dir_all(path).unwrap();
}

#[test]
fn only_unused_files_with_the_id_of_the_folder_are_deleted() {
    let path = empty_folder("orphans");
    let folder = open(&path);
    let own = folder.path_of(BlobFile { number: 7, checksum: Some(0) });
    let others = [path.join("blobs/2024"), path.join("blobs/0123456789abcdef-7"), own.with_extension("bak")];
    others.iter().chain([&own]).for_each(|file| fs::write(file, "data").unwrap());
    drop(folder);
    drop(open(&path));
    assert!(!own.exists() && others.iter().all(|file| file.exists()));
    fs::remove_dir_all(path).unwrap();
}

#[test]
fn a_log_that_is_copied_in_many_batches_keeps_everything() {
    let path = empty_folder("copy");
    let mut folder = open(&path);
    let (mut batch, mut logs) = (Vec::new(), [Vec::new(), Vec::new()]);
    for number in 0..250 {
        let (bytes, log) = ([number; 2000], number % 2);
        put(&mut batch, &Change::Log { log: log.into(), replace: false, length: 2000 }, &bytes);
        logs[usize::from(log)].extend(bytes);
        put(&mut batch, &Change::Blob { name: &number.to_string(), length: 2000 }, &bytes);
        put(&mut batch, &Change::Blob { name: "outdated", length: 15_000 }, &[number; 15_000]);
    }
    let snapshot: Vec<u8> = (0..200_000u32).map(|at| (at % 251) as u8).collect();
    put(&mut batch, &Change::Log { log: 0, replace: false, length: 200_000 }, &snapshot);
    logs[0].extend(snapshot);
    folder.commit(&batch).unwrap();
    let identity = (folder.index.roster.clone(), folder.index.starts.clone());
    folder.compact().unwrap();
    assert!(folder.wal.len() < 1_300_000 && folder.index.logs[&0].len() > 2);
    assert_eq!((folder.index.roster.clone(), folder.index.starts.clone()), identity);
    let is_whole = |mut folder: Folder| {
        folder.contents().unwrap().0 == logs.concat()
            && (0..250).all(|number| folder.load(&number.to_string()) == Some(vec![number; 2000]))
    };
    assert!(is_whole(folder) && is_whole(open(&path)));
    fs::remove_dir_all(path).unwrap();
}

#[test]
fn numbers_of_requests_never_go_back() {
    let (path, minute) = (empty_folder("numbers"), 60_000_000);
    let start = |now: u64| Folder::open(&path, &Claim::default(), now, &drop).unwrap().index.life.last_number;
    let [_, second, third] = [1000, 1001, 1121].map(|minutes| start(minutes * minute));
    assert!(third >= second + 120 * minute && start(0) > third);
    fs::remove_dir_all(path).unwrap();
}

type Files = BTreeMap<PathBuf, Vec<u8>>;

fn files(path: &Path) -> Files {
    let entries = [path.to_owned(), path.join(BLOBS)].into_iter().flat_map(|folder| fs::read_dir(folder).unwrap());
    let paths = entries.map(|entry| entry.unwrap().path()).filter(|file| file.is_file() && !file.ends_with("lock"));
    paths.map(|file| (file.clone(), fs::read(file).unwrap())).collect()
}

/// Fills a new folder as a server that is then killed. Returns its files at several moments, the last one last.
fn filled(path: &Path) -> Vec<Files> {
    let _ = fs::remove_dir_all(path);
    let (mut folder, mut moments) = (open(path), Vec::new());
    for round in 0..4 {
        persist(&mut folder, blob(&round.to_string(), Some(round)));
        let frames = vec![vec![round; 300].into()];
        persist(&mut folder, DiskWrite::Log { log: Part::OWN, frames, replace: false });
        if round == 1 {
            folder.rewrite().unwrap();
        }
        // Without the zeros at the end of the log, most damage hits data.
        let mut now = files(path);
        now.entry(path.join(LOG)).and_modify(|log| log.truncate(folder.wal.len() as usize + 64));
        moments.push(now);
    }
    moments
}

/// Cuts, zeroes, flips, removes, or swaps a file: with another file, or with the same file of another time or folder.
fn damaged(intact: &Files, others: &[Files], random: &mut Random) -> Files {
    let (mut files, names): (Files, Vec<&PathBuf>) = (intact.clone(), intact.keys().collect());
    let log = names.iter().find(|name| name.ends_with(LOG)).filter(|_| random.chance(0.6));
    let name = *log.or(random.pick(&names)).unwrap();
    let bytes = files.get_mut(name).unwrap();
    let at = random.below(bytes.len() as u64) as usize;
    match random.below(7) {
        0 => bytes.truncate(at),
        1 => bytes[at..].fill(0),
        2 => bytes[at..].iter_mut().take(512).for_each(|byte| *byte = 0),
        3 => bytes[at] ^= 1 << random.below(8),
        4 => drop(files.remove(name)),
        5 => {
            let other = *random.pick(&names).unwrap();
            bytes.clone_from(&intact[other]);
            files.insert(other.clone(), intact[name].clone());
        }
        _ => *bytes = random.pick(others).unwrap().get(name).cloned().unwrap_or_default(),
    }
    files
}

#[test]
fn a_damaged_folder_is_refused_unchanged_or_has_all_frames_and_no_wrong_blob() {
    let path = empty_folder("damage");
    let mut others = [filled(&path), filled(&path)].concat();
    let intact = others.pop().unwrap();
    let frames: Vec<u8> = (0..4).flat_map(|round| [round; 300]).collect();
    let (mut refused, mut opened) = (0, 0);
    for seed in 0..400 {
        let before = damaged(&intact, &others, &mut Random::new(seed));
        fs::remove_dir_all(&path).unwrap();
        fs::create_dir_all(path.join(BLOBS)).unwrap();
        before.iter().for_each(|(file, bytes)| fs::write(file, bytes).unwrap());
        let warnings = RefCell::new(Vec::new());
        let Ok(mut folder) = Folder::open(&path, &Claim::default(), 0, &|text| warnings.borrow_mut().push(text)) else {
            assert!(files(&path) == before, "seed {seed}: a refused directory was changed");
            assert!([LOG, MARK].map(|name| path.join(name)).iter().any(|file| before.get(file) != intact.get(file)));
            refused += 1;
            continue;
        };
        assert!(folder.contents().unwrap().0 == frames, "seed {seed}: a silent loss");
        for round in 0..4 {
            let expected = Some(vec![round; LARGE]);
            let Place::File(file) = folder.index.blobs[&round.to_string()] else { panic!("seed {seed}") };
            let is_spared = before.get(&folder.path_of(file)) == expected.as_ref();
            assert!(folder.load(&round.to_string()) == expected.filter(|_| is_spared), "seed {seed}");
        }
        assert!(before.keys().all(|file| file.exists()), "seed {seed}: a file was deleted");
        assert!(before.len() == intact.len() || !warnings.borrow().is_empty(), "seed {seed}: a silent removal");
        opened += 1;
    }
    assert!(refused > 100 && opened > 100, "{refused} {opened}");
    fs::remove_dir_all(path).unwrap();
}

fn random_command(random: &mut Random, now_ms: u64) -> <MultiKv as StateMachine>::Command {
    let commands = [
        "SET K V",
        "SET K V",
        "SET K V PX 40",
        "SET K V KEEPTTL",
        "SET K V NX",
        "MSET K V b V",
        "APPEND K V",
        "INCR K",
        "DEL K a",
        "PEXPIRE K 90",
        "PERSIST K",
        "PTTL K",
        "GET K",
        "DBSIZE",
    ];
    let command = if random.chance(0.005) { "FLUSHDB" } else { random.pick(&commands).unwrap() };
    let key = *random.pick(&["", "a", "ab", "b", "#v", "é", "k1", "k2", "k3"]).unwrap();
    let words = command.split(' ').map(|word| match word {
        "K" => key.to_owned(),
        "V" => random.below(100).to_string(),
        word => word.to_owned(),
    });
    transaction([Vec::from_iter(words).join(" ")], now_ms)
}

fn transaction(commands: impl IntoIterator<Item = String>, now_ms: u64) -> <MultiKv as StateMachine>::Command {
    let steps = commands.into_iter().map(|command| Value::list(command.split(' ').map(Value::str)));
    let operation = ClientOperation { key: None, ..ClientOperation::new(EXEC, Value::Nil, Value::list(steps)) };
    let Some(Request::Write(mut command)) = MultiKv::request(&operation) else { panic!("{operation:?} is rejected") };
    MultiKv::stamp(&mut command, now_ms);
    command
}

/// A copy that arrives in small pieces, and is committed on its way.
fn transferred(source: &MultiKv, database: &Arc<Database>, random: &mut Random) -> MultiKv {
    let mut outgoing = Outgoing::streaming(1, Store { data: source.clone(), ..Store::default() }, Pacing::Paced);
    let mut assembly = Assembly::<u64, Store<MultiKv>>::default();
    loop {
        for piece in outgoing.pieces(20) {
            match assembly.take(1, &piece) {
                Reassembled::Whole(store, _) => return store.data,
                Reassembled::Part(received) => outgoing.received(received),
                Reassembled::Damaged => panic!("damaged"),
            }
        }
        let keyspace = &mut assembly.partial().unwrap().data.0;
        database.commit(keyspace.freeze(random)).unwrap();
        keyspace.release_committed();
    }
}

/// Commits finish late, and restarts and transfers come in between. Clones are snapshots, and must keep their state.
#[test]
fn a_state_on_disk_behaves_as_one_in_memory() {
    for seed in 1..=4 {
        let path = empty_folder(&format!("storages-{seed}"));
        fs::create_dir_all(&path).unwrap();
        let mut random = Random::new(seed);
        let mut database = Arc::new(Database::open(&path, 7).unwrap());
        let mut in_memory = MultiKv::default();
        let mut on_disk = MultiKv::default();
        let mut unwritten = Vec::new();
        let mut snapshots = Vec::new();

        for step in 0..600 {
            let command = random_command(&mut random, 3 * step);
            assert_eq!(on_disk.apply(&command), in_memory.apply(&command), "seed {seed}: {command:?}");
            assert_eq!(codec::encode(&on_disk), codec::encode(&in_memory), "seed {seed}: {command:?}");
            let period = random.below(3 * step)..3 * step + random.below(60);
            assert_eq!(on_disk.expiry(period.clone()), in_memory.expiry(period));

            let event = random.below(60);
            if event == 0 {
                unwritten.drain(..).for_each(|commit| database.commit(commit).unwrap());
                on_disk = transferred(&on_disk, &database, &mut random);
            }
            if event < 8 {
                unwritten.push(Commit { root: Some(vec![1]), ..on_disk.0.freeze(&mut random) });
                snapshots.push((on_disk.clone(), in_memory.clone()));
            }
            if event < 4 {
                unwritten.drain(..).for_each(|commit| database.commit(commit).unwrap());
                on_disk.0.release_committed();
            }
            if event == 1 {
                snapshots.drain(..).for_each(|(on_disk, in_memory)| assert_eq!(on_disk, in_memory));
                drop((on_disk, database));
                database = Arc::new(Database::open(&path, 7).unwrap());
                let StoredState::Root { table, .. } = database.stored_state().unwrap() else { panic!("no root") };
                on_disk = MultiKv(Keyspace::stored_in(&table));
            }
        }
        fs::remove_dir_all(path).unwrap();
    }
}

/// Commits the state, and returns it as a restart finds it.
fn reloaded(mut state: MultiKv, database: &Arc<Database>, random: &mut Random) -> MultiKv {
    database.commit(Commit { root: Some(vec![1]), ..state.0.freeze(random) }).unwrap();
    let StoredState::Root { table, .. } = database.stored_state().unwrap() else { panic!("no root") };
    MultiKv(Keyspace::stored_in(&table))
}

/// The state in memory deletes at once, as earlier releases do with any storage.
#[test]
fn the_rows_of_expired_keys_are_never_visible_however_late_they_are_swept() {
    let path = empty_folder("expired-rows");
    fs::create_dir_all(&path).unwrap();
    let database = Arc::new(Database::open(&path, 7).unwrap());
    let mut random = Random::new(1);
    let mut in_memory = MultiKv::default();
    let mut on_disk = reloaded(MultiKv::default(), &database, &mut random);
    let mut now_ms = 1000;
    let mut steps_with_expired_rows = 0;

    for step in 0..600 {
        // Now and then, a new leader's clock is behind.
        now_ms = if random.chance(0.02) { now_ms - 60 } else { now_ms + 5 };
        let key = format!("k{}", random.below(20));
        let command = match random.below(10) {
            _ if step % 20 == 0 => {
                let prefix = random.pick(&["k", "k", "j"]).unwrap();
                transaction((0..MAX_DELETIONS + 60).map(|key| format!("SET {prefix}{key} 1 PX 10")), now_ms)
            }
            0 => (key, Update::Append("x".to_owned())),
            1 => (key, Update::Cas(Datum::Nil, Datum::Int(1))),
            2 => (key, Update::Delete),
            _ => random_command(&mut random, now_ms),
        };

        assert_eq!(on_disk.apply(&command), in_memory.apply(&command), "step {step}");
        assert!(on_disk.0.keys().eq(in_memory.0.keys()), "step {step}");
        assert_eq!(on_disk.expiry(0..now_ms + 20), in_memory.expiry(0..now_ms + 20), "step {step}");
        steps_with_expired_rows += usize::from(on_disk.0.has_expired_rows());

        match random.below(30) {
            0 | 1 => on_disk.0.sweep(random.below(200) as usize),
            2 | 3 => on_disk = reloaded(on_disk, &database, &mut random),
            4 => {
                assert_eq!(codec::encode(&on_disk), codec::encode(&in_memory), "step {step}");
                let store = |data: &MultiKv| Store { data: data.clone(), ..Store::default() };
                let streamed = Outgoing::streaming(1, store(&on_disk), Pacing::Eager).pieces(1 << 20);
                assert_eq!(streamed, Outgoing::new(1, &store(&in_memory)).pieces(1 << 20), "step {step}");
            }
            _ => {}
        }
    }
    assert!(steps_with_expired_rows > 200, "{steps_with_expired_rows}");
    fs::remove_dir_all(path).unwrap();
}

#[test]
fn keys_with_one_deadline_are_deleted_in_bounded_steps() {
    let path = empty_folder("sweeps");
    fs::create_dir_all(&path).unwrap();
    let database = Arc::new(Database::open(&path, 7).unwrap());
    let mut random = Random::new(1);
    let mut state = MultiKv::default();
    state.apply(&transaction((0..3 * MAX_DELETIONS + 1).map(|key| format!("SET {key} 1 PXAT 10")), 0));
    let mut state = reloaded(state, &database, &mut random);

    state.apply(&state.expiry(0..11).unwrap());
    assert_eq!((state.0.changed_bytes(), state.0.keys().count()), (0, 0));

    for _ in 0..4 {
        assert!(state.0.has_expired_rows());
        state.0.sweep(MAX_DELETIONS);
        state = reloaded(state, &database, &mut random);
    }
    let StoredState::Root { table, .. } = database.stored_state().unwrap() else { panic!("no root") };
    let rows = Vec::from_iter(table.rows(std::ops::Bound::Unbounded).map(|(key, _)| key));
    assert_eq!(rows, ["#d", "#t", "#v"]);
    fs::remove_dir_all(path).unwrap();
}

#[test]
fn a_spill_can_be_read_and_leaves_no_file() {
    let path = empty_folder("spill");
    fs::create_dir_all(&path).unwrap();
    fs::write(path.join(database::FILE), [0; 100]).unwrap();
    let spilled = Spilled::default();
    scratch::write(Spill::new([(5, vec![1; 3]), (9, vec![2; 4])].into_iter(), spilled.clone()), &path);

    let file = spilled.get().unwrap().as_ref().unwrap();
    assert_eq!([4, 8, 9].map(|number| file.block(number)), [None, Some(vec![1; 3]), Some(vec![2; 4])]);
    assert_eq!((file.bytes(), file.database_bytes()), (7, 100));
    assert_eq!(fs::read_dir(&path).unwrap().count(), 1);
    fs::remove_dir_all(path).unwrap();
}

/// The rows that a wrong page number leads to are intact, so their own checksums don't show it.
#[test]
fn a_wrong_page_number_is_found_at_the_start_of_a_large_database() {
    const PAGE_BYTES: usize = 4096;
    const BRANCH: u8 = 2;

    let path = empty_folder("page-numbers");
    fs::create_dir_all(&path).unwrap();
    let database = Arc::new(Database::open(&path, 7).unwrap());
    let changes = Box::new(|| (0..500).map(|key| (format!("key-{key:04}"), Some(vec![7; 100]))).collect());
    database.commit(Commit { table: 1, changes, root: Some(Vec::new()), committed: Arc::default() }).unwrap();
    let mut bytes = fs::read(path.join(database::FILE)).unwrap();
    drop(database);

    // After a kill, the file may have room that no commit has used yet.
    let open_large = |bytes: &[u8]| {
        let mut file = File::create(path.join(database::FILE)).unwrap();
        file.write_all(bytes).unwrap();
        file.set_len(300 << 20).unwrap();
        Database::open(&path, 7).map(drop).map_err(|error| error.to_string())
    };
    assert_eq!(open_large(&bytes), Ok(()));

    // In redb's format, a branch has a header, a checksum for each child, and then their page numbers.
    let branches = bytes.chunks_mut(PAGE_BYTES).filter(|page| page[0] == BRANCH);
    let widest = branches.max_by_key(|page| page[2]).unwrap();
    let children = usize::from(widest[2]) + 1;
    widest[8 + 16 * children + 8 * 5] ^= 1;
    assert!(open_large(&bytes).is_err_and(|error| error.contains("it is corrupt")));
    fs::remove_dir_all(path).unwrap();
}

/// The damage comes after the start, which would have found it.
#[test]
fn a_corrupt_row_is_neither_returned_nor_taken_for_absent() {
    use crate::node::guarded;
    use std::io::{Seek, SeekFrom};

    let path = empty_folder("corrupt-rows");
    fs::create_dir_all(&path).unwrap();
    let row = |number: u64| (format!("key-{number:04}"), format!("value-{number:04}").into_bytes());
    let mut random = Random::new(1);

    for round in 0..10 {
        let _ = fs::remove_file(path.join(database::FILE));
        let database = Arc::new(Database::open(&path, 7).unwrap());
        let changes = Box::new(move || (0..500).map(row).map(|(key, value)| (key, Some(value))).collect());
        database.commit(Commit { table: 1, changes, root: Some(Vec::new()), committed: Arc::default() }).unwrap();
        drop(database);
        let database = Arc::new(Database::open(&path, 7).unwrap());

        let (key, value) = row(random.below(500));
        let target = if round % 2 == 0 { key.as_bytes() } else { &value };
        let bytes = fs::read(path.join(database::FILE)).unwrap();
        let mut file = File::options().write(true).open(path.join(database::FILE)).unwrap();
        for start in memchr::memmem::find_iter(&bytes, target) {
            let at = start + random.below(target.len() as u64) as usize;
            file.seek(SeekFrom::Start(at as u64)).unwrap();
            file.write_all(&[bytes[at] ^ (1 << random.below(7))]).unwrap();
        }

        let StoredState::Root { table, .. } = database.stored_state().unwrap() else { panic!("no root") };
        assert!(guarded(|| table.get(&key)).is_err_and(|error| error.contains("it is corrupt")), "round {round}");
        for (key, value) in (0..500).map(row) {
            assert!(guarded(|| table.get(&key)).ok().is_none_or(|found| found == Some(value)), "round {round}: {key}");
        }
    }
    fs::remove_dir_all(path).unwrap();
}
