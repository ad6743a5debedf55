//! Fingerprints: names of problems that are the same in each run, for baselines and for comparing reports.
//!
//! The fingerprint of a violation is made of the question (property, model, its options), the input, the key, and the
//! function of the operation that no order explains. Where listings or transactions join keys, the keys whose results are
//! wrong replace the last two.
//!
//! - The input is its path from the configuration's folder (for `causet check`, from the working folder): the same violation
//!   in two files is two problems, and they stay the same when the checkout is moved or renamed. A path that contains the time
//!   of the run is another input each time; use `[[suppress]]` for it, which takes globs.
//! - Lines, indices, values, processes, times, ids and the name of the `[[check]]` are not in it, since they change between
//!   runs of the same test, or when a line is added above.
//! - The fingerprint of a finding is made of rule, service and operation; about clocks, of the rule and the two hosts, or
//!   services where no host is known. The fingerprint of an expectation is made of its expression.

use std::path::{Component, Path, PathBuf};

/// Hashes words to 64 bits of FNV-1a (Fowler, Noll, Vo) in hexadecimal. Words are separated, so that `["ab", "c"]` and
/// `["a", "bc"]` differ.
pub fn fingerprint(words: &[&str]) -> String {
    let bytes = words.iter().flat_map(|word| word.bytes().chain([0xff]));
    format!("{:016x}", crate::statistics::fnv1a(bytes))
}

/// A path relative to a folder, with `/`, so that it stays the same when the folder is moved or renamed. A path that has only
/// the root in common with the folder stays absolute. Both must be absolute; links are not followed.
pub fn path_from(folder: &Path, path: &Path) -> String {
    let (folder, path) = (normal(folder), normal(path));
    let same = folder.components().zip(path.components()).take_while(|(a, b)| a == b).count();
    if same <= 1 {
        return path.display().to_string();
    }
    let up = folder.components().skip(same).map(|_| "..".to_owned());
    let down = path.components().skip(same).map(|part| part.as_os_str().to_string_lossy().into_owned());
    let parts: Vec<String> = up.chain(down).collect();
    if parts.is_empty() { ".".to_owned() } else { parts.join("/") }
}

/// Without `.` and `..`.
fn normal(path: &Path) -> PathBuf {
    let mut out = PathBuf::new();
    for part in path.components() {
        match part {
            Component::CurDir => {}
            Component::ParentDir => drop(out.pop()),
            part => out.push(part),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::{fingerprint, path_from};
    use std::path::Path;

    #[test]
    fn names_of_paths_survive_a_move_of_the_folder() {
        for (folder, path, expected) in [
            ("/ci/1/repo", "/ci/1/repo/traces/a.jsonl", "traces/a.jsonl"),
            ("/ci/2/repo", "/ci/2/repo/./x/../traces/a.jsonl", "traces/a.jsonl"),
            ("/ci/1/repo/conf", "/ci/1/repo/conf/../traces/a", "../traces/a"),
            ("/ci/1/repo", "/ci/1/repo", "."),
            ("/ci/1/repo", "/var/traces", "/var/traces"),
            ("/", "/var/traces", "/var/traces"),
        ] {
            assert_eq!(path_from(Path::new(folder), Path::new(path)), expected, "{folder} {path}");
        }
    }

    #[test]
    fn is_stable_and_keeps_words_apart() {
        assert_eq!(fingerprint(&["error-status", "cart", "GET"]), "ab2efea9f73a296f");
        assert_ne!(fingerprint(&["ab", "c"]), fingerprint(&["a", "bc"]));
    }
}
