//! Compares the tree with a model that copies everything at each sync, and a seeded power loss with all earlier states.

use super::DamageKind;
use super::contents::Contents;
use super::damage::Damage;
use super::survival::{PAGE_BYTES, SECTOR_BYTES};
use super::tree::{CAPACITY_PAGES, Name, ROOT, Tree};
use causet_systems::node::Random;
use nix::libc::{S_IFDIR, S_IFMT, S_IFREG};
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::time::SystemTime;

type FilePath = Vec<&'static str>;

#[derive(Default)]
struct Model {
    /// By path: the number of the file, or `None` for a folder.
    names: BTreeMap<FilePath, Option<u64>>,
    synced_names: BTreeMap<FilePath, Option<u64>>,
    bytes: BTreeMap<u64, Vec<u8>>,
    synced_bytes: BTreeMap<u64, Vec<u8>>,
    open_files: Vec<u64>,
}

impl Model {
    fn take_subtree(&mut self, top: &FilePath) -> Vec<(FilePath, Option<u64>)> {
        let below = self.names.extract_if(.., |path, _| path.starts_with(top));
        below.map(|(path, file)| (path[top.len()..].to_vec(), file)).collect()
    }

    fn put_subtree(&mut self, top: &FilePath, subtree: Vec<(FilePath, Option<u64>)>) {
        self.names.extend(subtree.into_iter().map(|(rest, file)| ([&top[..], &rest].concat(), file)));
    }

    fn has_entries(&self, folder: &FilePath) -> bool {
        self.names.keys().any(|path| path.starts_with(folder) && path != folder)
    }

    /// A path in a folder that exists.
    fn draw_path(&self, random: &mut Random) -> FilePath {
        let folders: Vec<_> = self.names.iter().filter(|(_, file)| file.is_none()).map(|(path, _)| path).collect();
        let folder = folders.get(random.below(2 * folders.len() as u64 + 1) as usize).map_or(&[][..], |path| path);
        [folder, &[["a", "b", "c", "d"][random.below(4) as usize]]].concat()
    }
}

fn name_of(tree: &Tree, path: &FilePath) -> Name<'static> {
    let (last, folders) = path.split_last().unwrap();
    (folders.iter().fold(ROOT, |folder, name| tree.find((folder, OsStr::new(name))).unwrap()), OsStr::new(*last))
}

fn change_names(tree: &mut Tree, model: &mut Model, random: &mut Random) {
    let (path, other) = (model.draw_path(random), model.draw_path(random));
    let (name, other_name) = (name_of(tree, &path), name_of(tree, &other));
    let (found, other_found) = (model.names.get(&path).copied(), model.names.get(&other).copied());
    let are_apart = !path.starts_with(&other) && !other.starts_with(&path);
    match (random.below(6), found) {
        (kind @ 0..=2, None) => {
            let number = tree.create(name, if kind == 0 { S_IFDIR } else { S_IFREG }, (0, 0), &[]).unwrap();
            model.names.insert(path, (kind > 0).then_some(number));
            model.bytes.insert(number, Vec::new());
        }
        (0, Some(Some(file))) if other_found.is_none() => {
            tree.link(other_name, file).unwrap();
            model.names.insert(other, Some(file));
        }
        (1 | 2, _) => {
            assert_eq!(tree.remove(name).is_err(), model.has_entries(&path));
            if !model.has_entries(&path) {
                model.names.remove(&path);
            }
        }
        (3 | 4, Some(moved)) if are_apart && other_found.is_none_or(|other| other.is_some() == moved.is_some()) => {
            assert_eq!(tree.rename(name, other_name, false).is_err(), model.has_entries(&other));
            let is_same_file = moved.is_some() && other_found == found;
            if !model.has_entries(&other) && !is_same_file {
                let subtree = model.take_subtree(&path);
                model.put_subtree(&other, subtree);
            }
        }
        (5, Some(_)) if are_apart && other_found.is_some() => {
            tree.rename(name, other_name, true).unwrap();
            let (subtree, other_subtree) = (model.take_subtree(&path), model.take_subtree(&other));
            model.put_subtree(&other, subtree);
            model.put_subtree(&path, other_subtree);
        }
        _ => assert_eq!(tree.find(name).is_ok(), found.is_some()),
    }
}

fn use_file(tree: &mut Tree, model: &mut Model, random: &mut Random) {
    let files: Vec<u64> = model.names.values().flatten().chain(&model.open_files).copied().collect();
    let Some(&file) = files.get(random.below(files.len().max(1) as u64) as usize) else { return };
    // Mostly at the edges of pages.
    let mut offset = || (random.below(4) * PAGE_BYTES + [0, 1, 700, PAGE_BYTES - 1][random.below(4) as usize]) as usize;
    let (one, another) = (offset(), offset());
    let (start, end, bytes) = (one.min(another), one.max(another), model.bytes.get_mut(&file).unwrap());
    let within = start.min(bytes.len())..end.min(bytes.len());
    assert!(tree.inode(file).unwrap().contents.read(start as u64, (end - start) as u64) == bytes[within.clone()]);
    match random.below(9) {
        0..=2 if start < end => {
            let written = random.next().to_le_bytes().repeat(end)[..end - start].to_vec();
            tree.change(file, |contents| contents.write(start as u64, &written)).unwrap();
            bytes.resize(bytes.len().max(end), 0);
            bytes[start..end].copy_from_slice(&written);
        }
        3 => {
            tree.change(file, |contents| contents.resize(one as u64)).unwrap();
            bytes.resize(one, 0);
        }
        4 => {
            tree.change(file, |contents| contents.zero(start as u64..end as u64)).unwrap();
            bytes[within].fill(0);
        }
        5 | 6 => {
            tree.sync(file);
            model.synced_bytes.insert(file, bytes.clone());
            model.synced_names = model.names.clone();
        }
        7 => {
            tree.open(file).unwrap();
            model.open_files.push(file);
        }
        _ => model.open_files.pop().into_iter().for_each(|file| tree.close(file)),
    }
}

/// Returns the number of names in and below a folder.
fn compare(tree: &Tree, model: &Model, folder: u64, path: &[&str]) -> usize {
    let mut count = 0;
    for (name, &number) in &tree.inode(folder).unwrap().entries {
        let (inode, path) = (tree.inode(number).unwrap(), [path, &[name.to_str().unwrap()]].concat());
        let is_file = inode.mode & S_IFMT == S_IFREG;
        let expected = model.names.iter().find(|(known, _)| **known == path).map(|(_, file)| *file);
        assert_eq!(expected, Some(is_file.then_some(number)), "{path:?}");
        assert!(inode.contents.read(0, u64::MAX) == model.bytes[&number], "{path:?}");
        assert_eq!(inode.links as usize, model.names.values().filter(|file| **file == Some(number)).count().max(1));
        count += 1 + compare(tree, model, number, &path);
    }
    count
}

#[test]
fn a_loss_of_power_leaves_exactly_what_was_synced() {
    let mut losses = 0;
    for seed in 0..60 {
        let (mut tree, mut model, mut random) = (Tree::new(0o700, (0, 0)), Model::default(), Random::new(seed));
        for _ in 0..300 {
            match random.below(40) {
                0 => {
                    tree.sync(ROOT);
                    model.synced_names = model.names.clone();
                }
                1 | 2 => {
                    tree.lose_power(None, false);
                    losses += u32::from(model.names != model.synced_names);
                    model.names = model.synced_names.clone();
                    for (file, bytes) in &mut model.bytes {
                        *bytes = model.synced_bytes.get(file).cloned().unwrap_or_default();
                    }
                    model.open_files.clear();
                }
                3..20 => change_names(&mut tree, &mut model, &mut random),
                _ => use_file(&mut tree, &mut model, &mut random),
            }
            assert_eq!(compare(&tree, &model, ROOT, &[]), model.names.len(), "seed {seed}");
        }
        model.names.keys().rev().for_each(|path| tree.remove(name_of(&tree, path)).unwrap());
        model.open_files.iter().for_each(|file| tree.close(*file));
        tree.sync(ROOT);
        assert_eq!(tree.free_pages(), CAPACITY_PAGES, "seed {seed}");
    }
    assert!(losses > 300, "{losses}");
}

#[test]
fn a_program_that_never_syncs_does_not_fill_the_disk_with_replaced_files() {
    let (mut tree, new, old) = (Tree::new(0o700, (0, 0)), (ROOT, OsStr::new("new")), (ROOT, OsStr::new("old")));
    for _ in 0..10 {
        tree.create(new, S_IFREG, (0, 0), b"state").unwrap();
        tree.rename(new, old, false).unwrap();
    }
    assert_eq!(tree.free_pages(), CAPACITY_PAGES - 1);
}

#[test]
fn a_seeded_loss_leaves_the_names_of_some_moment_since_the_last_sync_of_a_folder() {
    let mut in_between = 0;
    for seed in 0..400 {
        let (mut tree, mut model, mut random) = (Tree::new(0o700, (0, 0)), Model::default(), Random::new(seed));
        let mut states = vec![tree.paths()];
        for _ in 0..60 {
            match random.below(30) {
                0 => {
                    tree.sync(ROOT);
                    states.clear();
                }
                1..20 => change_names(&mut tree, &mut model, &mut random),
                _ => use_file(&mut tree, &mut model, &mut random),
            }
            states.push(tree.paths());
        }

        tree.lose_power(Some(seed), true);
        let paths = tree.paths();
        assert!(states.contains(&paths), "seed {seed}");
        assert!(paths.values().all(|number| tree.inode(*number).is_ok_and(|inode| inode.links > 0)), "seed {seed}");
        in_between += u32::from(states.first() != Some(&paths) && states.last() != Some(&paths));
    }
    assert!(in_between > 50, "{in_between}");
}

#[test]
fn a_seeded_loss_leaves_each_sector_as_it_was_at_some_moment_since_its_sync() {
    const SECTORS: u64 = 3 * PAGE_BYTES / SECTOR_BYTES;
    for seed in 0..3000 {
        let (mut contents, mut random) = (Contents::default(), Random::new(seed));
        let mut states = vec![Vec::new()];
        // By sector: the state in which it was last synced.
        let mut synced_states = [0; SECTORS as usize];
        let mut least_size = 0;
        for value in 1..=12 {
            let start = random.below(SECTORS * SECTOR_BYTES);
            let range = start..random.between(start + 1, SECTORS * SECTOR_BYTES);
            let step = random.below(9);
            match step {
                0 => contents.resize(start),
                1 => contents.zero(range.clone()),
                _ => contents.write(start, &vec![value; (range.end - start) as usize]),
            }
            least_size = least_size.min(contents.size());
            if step == 2 {
                contents.sync();
                synced_states.fill(states.len());
                least_size = contents.size();
            } else if step == 3 {
                contents.sync_range(&range);
                let sectors = (start / SECTOR_BYTES) as usize..range.end.div_ceil(SECTOR_BYTES) as usize;
                synced_states[sectors].fill(states.len());
                least_size = least_size.max(range.end);
            }
            states.push(contents.read(0, u64::MAX));
        }

        let description = contents.lose_power(Some(&mut random), false);
        let left = contents.read(0, u64::MAX);
        assert_eq!(description.is_some(), states.last() != Some(&left), "seed {seed}");
        assert!(contents.size() >= least_size, "seed {seed}");
        states.iter_mut().for_each(|state| state.extend_from_slice(&vec![0; left.len()]));
        for (sector, bytes) in left.chunks(SECTOR_BYTES as usize).enumerate() {
            let allowed = &states[synced_states[sector]..];
            let offset = sector * SECTOR_BYTES as usize;
            assert!(allowed.iter().any(|state| state[offset..].starts_with(bytes)), "seed {seed}, sector {sector}");
        }
    }
}

/// All that power losses make of some changes to a synced file of `o`: the first letter of each of its blocks.
fn outcomes(synced_bytes: usize, block_bytes: usize, change: impl Fn(&mut Contents)) -> Vec<String> {
    let outcomes = (0..300).map(|seed| {
        let mut contents = Contents::default();
        contents.write(0, &vec![b'o'; synced_bytes]);
        contents.sync();
        change(&mut contents);
        contents.lose_power(Some(&mut Random::new(seed)), true);
        contents.read(0, u64::MAX).chunks(block_bytes).map(|block| char::from(block[0])).collect()
    });
    outcomes.collect::<BTreeSet<String>>().into_iter().collect()
}

#[test]
fn appends_survive_as_a_prefix_and_overwrites_in_any_order_or_torn() {
    assert_eq!(outcomes(4096, 4096, |file| file.write(4096, &[b'n'; 8192])), ["o", "on", "onn"]);
    assert_eq!(outcomes(8192, 4096, |file| file.write(0, &[b'n'; 8192])), ["nn", "no", "on", "oo"]);
    assert_eq!(outcomes(1024, 256, |file| file.write(0, &[b'n'; 1024])), ["nnnn", "nnoo", "oooo"]);

    let rewritten = outcomes(2, 1, |file| {
        file.resize(0);
        file.write(0, b"n");
    });
    assert_eq!(rewritten, ["", "n", "oo"]);

    let with_pointer = outcomes(4096, 4096, |file| {
        file.write(4096, b"d");
        file.write(0, b"p");
    });
    assert_eq!(with_pointer, ["o", "od", "p", "pd"]);
}

#[test]
fn an_append_within_a_block_may_leave_zeros_unless_the_schedule_has_none() {
    assert_eq!(outcomes(2, 1, |file| file.write(2, b"nn")), ["oo", "oo\0\0", "oonn"]);

    for seed in 0..100 {
        let mut contents = Contents::default();
        contents.write(0, b"oo");
        contents.sync();
        contents.write(2, b"nn");
        contents.lose_power(Some(&mut Random::new(seed)), false);
        assert!(!contents.read(0, u64::MAX).contains(&0), "seed {seed}");
    }
}

#[test]
fn a_synchronous_write_saves_other_pages_only_without_a_seed() {
    fn change(file: &mut Contents) {
        file.write(4096, b"d");
        file.write(0, b"p");
        file.sync_range(&(0..1));
    }
    assert_eq!(outcomes(4096, 4096, change), ["p", "pd"]);

    let mut contents = Contents::default();
    change(&mut contents);
    assert_eq!(contents.lose_power(None, false), None);
}

#[test]
fn damage_hits_the_data_of_an_eligible_file_outlasts_a_power_loss_and_can_be_undone() {
    let original = [vec![7; 5000], vec![0; 20_000]].concat();
    for (seed, kind) in (0..40).zip([DamageKind::BitFlip, DamageKind::Truncation].into_iter().cycle()) {
        let mut tree = Tree::new(0o700, (0, 0));
        let [log, _] =
            ["log", "config"].map(|name| tree.create((ROOT, OsStr::new(name)), S_IFREG, (0, 0), &original).unwrap());
        tree.sync_all();

        let random = &mut Random::new(seed);
        let damage = Damage::inflict(&mut tree, kind, &|path| path.ends_with("log"), SystemTime::UNIX_EPOCH, random);
        tree.lose_power(None, false);
        let left = tree.inode(log).unwrap().contents.read(0, u64::MAX);
        let flipped: u32 = left.iter().zip(&original[..5000]).map(|(new, old)| (new ^ old).count_ones()).sum();
        match kind {
            DamageKind::BitFlip => assert_eq!((flipped, left.len()), (1, original.len())),
            DamageKind::Truncation => assert!(flipped == 0 && left.len() < 5000),
        }

        damage.unwrap().undo(&mut tree).unwrap();
        assert!(tree.inode(log).unwrap().contents.read(0, u64::MAX) == original);
    }
}
