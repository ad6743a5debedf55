//! Zip and tar archives are read like folders.

use super::{STALE, content, read};
use crate::kit::Desk;
use flate2::Compression;
use flate2::write::{DeflateEncoder, GzEncoder};
use std::io::Write;

type Files<'a> = [(&'a str, &'a [u8])];

pub(crate) fn zip(files: &Files<'_>) -> Vec<u8> {
    let mut archive = rawzip::ZipArchiveWriter::new(Vec::new());
    for (name, bytes) in files {
        let (mut entry, config) =
            archive.new_file(name).compression_method(rawzip::CompressionMethod::DEFLATE).start().unwrap();
        let mut writer = config.wrap(DeflateEncoder::new(&mut entry, Compression::fast()));
        writer.write_all(bytes).unwrap();
        let (encoder, descriptor) = writer.finish().unwrap();
        encoder.finish().unwrap();
        entry.finish(descriptor).unwrap();
    }
    archive.finish().unwrap()
}

fn tar(files: &Files<'_>) -> Vec<u8> {
    let mut archive = tar::Builder::new(Vec::new());
    for (name, bytes) in files {
        let mut header = tar::Header::new_gnu();
        header.set_size(bytes.len() as u64);
        archive.append_data(&mut header, name, *bytes).unwrap();
    }
    archive.into_inner().unwrap()
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

pub(crate) fn tarball(files: &Files<'_>) -> Vec<u8> {
    gzip(&tar(files))
}

#[test]
fn members_are_inputs_with_the_rules_of_a_folder() {
    let (holds, stale) = (STALE.replace("\"output\":1", "\"output\":2"), gzip(STALE.as_bytes()));
    let files: &Files<'_> = &[
        ("out/a.jsonl", holds.as_bytes()),
        ("out/README.md", b"# Results"),
        ("__MACOSX/._a", b"\0\x05"),
        ("out/b.jsonl.gz", &stale),
        ("out/c.txt", b"?"),
    ];
    let archives =
        [zip(files), tar(files), tarball(files), zip(&[("inner.tar.gz", &tarball(files))]), gzip(&zip(files))];
    for archive in archives {
        let folder = Desk::with(&[("x", &archive)]);
        folder.run("check x").exits(2).says("x/out/c.txt").says("unknown format");
        folder.run("check x --ignore *.txt").exits(1).says_all(&[
            "holds",
            "x/out/a.jsonl",
            "violated",
            "x/out/b.jsonl.gz",
        ]);
    }
    assert_eq!(read(zip(&[("only.jsonl", STALE.as_bytes())])).inputs[0].path, "input");
    Desk::with(&[("x.zip", &zip(&[]))]).run("check x.zip").exits(4);
}

#[test]
fn a_jepsen_run_in_an_archive_is_one_history() {
    let file =
        |name: &str| std::fs::read(format!("testdata/cases/check/jepsen-histories/store-folder/{name}")).unwrap();
    let names = ["history.txt", "history.edn", "n1/db.log", "results.edn", "test.fressian"];
    let files = names.map(|name| (format!("store/register/1/{name}"), file(name)));
    let of_key =
        ["history.edn", "results.edn"].map(|name| (format!("store/register/1/independent/7/{name}"), file(name)));
    let files: Vec<(&str, &[u8])> = files.iter().chain(&of_key).map(|(name, bytes)| (&**name, &**bytes)).collect();
    let data = read(tarball(&files));
    assert_eq!((data.histories.len(), data.errors.len()), (1, 0));
    assert!(data.inputs[data.histories[0].0].path.ends_with("1/history.edn"));
}

#[test]
fn the_parts_of_a_rotated_history_do_not_pass_one_by_one() {
    let (first, second) = STALE.split_at(STALE.rfind("{").unwrap());
    let second = second.replace("\"output\":1", "\"output\":null");
    let archive = zip(&[("h.jsonl.1", first.as_bytes()), ("h.jsonl", second.as_bytes())]);
    Desk::with(&[("x.zip", &archive)]).run("check x.zip").exits(3).says("unpack it first");
}

#[test]
fn no_cut_or_flipped_bit_changes_an_archive_without_a_word() {
    let files: &Files<'_> =
        &[("a.jsonl", STALE.as_bytes()), ("b.jsonl", &STALE.as_bytes()[..STALE.rfind('{').unwrap()])];
    for archive in [zip(files), zip(&files[..1]), tarball(files)] {
        let whole = content(&read(&archive)).unwrap();
        let is_noticed = |bytes: &[u8]| {
            let data = read(bytes);
            // A flipped bit in a name can change the order of the members, or hide one, which the report lists.
            let is_hidden = data.inputs.iter().any(|input| input.ignored_by.is_some());
            is_hidden
                || content(&data)
                    .map_or(true, |found| found.len() == whole.len() && found.lines().all(|line| whole.contains(line)))
        };
        for at in crate::sample::one_in(5, 1..archive.len()) {
            let mut flipped = archive.clone();
            flipped[at] ^= 1 << (at % 8);
            assert!(is_noticed(&archive[..at]) && is_noticed(&flipped), "byte {at} of {}", archive.len());
        }
    }
    assert!(content(&read(&tar(files)[..1024])).unwrap_err().contains("cut"));
    assert!(content(&read([zip(files), zip(files)].concat())).is_err());
}
