//! Circles of imports between the modules of a folder. No crate has one, and the crates keep their layers.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// The modules of `checkers/src` from the bottom up. Each may import only those before it.
const LAYERS: &str = "suggest shorten intern order history doubt verdict key_verdicts budget explain vocabulary specification search models isolation properties query online recorder";

/// A module as its path from the root of the crate.
type Module = Vec<String>;

/// The code of each module, without comments and tests.
fn read(folder: &Path, module: &[String], found: &mut BTreeMap<Module, String>) {
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        let name = path.file_stem().unwrap().to_str().unwrap();
        let own = if ["mod", "lib"].contains(&name) { module.to_vec() } else { [module, &[name.into()]].concat() };
        if path.is_dir() {
            read(&path, &own, found);
            continue;
        }
        if path.extension().is_none_or(|extension| extension != "rs") || name.ends_with("tests") || name == "testing" {
            continue;
        }
        let text = fs::read_to_string(&path).unwrap();
        let lines = text
            .lines()
            .take_while(|line| !line.ends_with("mod tests {"))
            .filter(|line| !line.trim().starts_with("//"));
        found.insert(own, lines.collect::<Vec<_>>().join("\n"));
    }
}

/// The paths that a text starts with: `a::b` and `a::c` for `a::{b, c}`.
fn paths(text: &str) -> Vec<Module> {
    let is_path = |c: char| c.is_alphanumeric() || "_:".contains(c);
    let (head, rest) = text.split_at(text.find(|c| !is_path(c)).unwrap_or(text.len()));
    let head: Module = head.split("::").filter(|name| !name.is_empty()).map(String::from).collect();
    match rest.strip_prefix('{').and_then(|list| list.split('}').next()) {
        Some(list) => {
            list.split(',').flat_map(|item| paths(item.trim())).map(|tail| [head.clone(), tail].concat()).collect()
        }
        None => vec![head],
    }
}

/// The last module that a path names, and the item in it.
fn walk<'p>(modules: &BTreeMap<Module, String>, from: &Module, path: &'p [String]) -> (Module, Option<&'p String>) {
    let mut at = from.clone();
    for name in path {
        let child = [&at[..], std::slice::from_ref(name)].concat();
        match name.as_str() {
            "self" => {}
            "crate" => at.clear(),
            "super" => drop(at.pop()),
            _ if modules.contains_key(&child) => at = child,
            _ => return (at, Some(name)),
        }
    }
    (at, None)
}

/// The module that defines what a path names, through the `use` lines of the modules on the way.
fn resolve(modules: &BTreeMap<Module, String>, from: &Module, path: &[String]) -> Module {
    let (at, item) = walk(modules, from, path);
    let mut used = modules[&at].split("use ").skip(1).flat_map(paths);
    let source = used.find(|source| source.len() > 1 && source.last() == item);
    let is_own = |first: &String| {
        ["crate", "super"].contains(&&**first) || modules.contains_key(&[&at[..], std::slice::from_ref(first)].concat())
    };
    source.filter(|source| is_own(&source[0])).map_or_else(|| at.clone(), |source| resolve(modules, &at, &source))
}

/// Pairs of modules in one folder of which the first imports the second. A folder stands for all that is in it.
/// A path imports both the module that it names and the one that defines its item.
fn imports(modules: &BTreeMap<Module, String>) -> BTreeSet<(Module, Module)> {
    let mut found = BTreeSet::new();
    for (module, code) in modules {
        // A hidden re-export only keeps a released path.
        let is_shown = |statement: &&str| !(statement.contains("#[doc(hidden)]") && statement.contains("pub use"));
        let code: String = code.split_inclusive(';').filter(is_shown).collect();
        let starts = ["crate::", "super::"].into_iter().flat_map(|prefix| code.match_indices(prefix));
        for path in starts.filter(|(at, _)| !code[..*at].ends_with([':', '$'])).flat_map(|(at, _)| paths(&code[at..])) {
            let (named, _) = walk(modules, module, &path);
            let target = resolve(modules, module, &path);
            let is_layered = modules.contains_key(&["specification".to_owned()][..]);
            assert!(
                !is_layered || module.is_empty() || !target.is_empty(),
                "{module:?} imports {path:?} from the root of the crate"
            );
            // A module may use what its parent defines.
            for target in [named, target] {
                if let Some(depth) = module.iter().zip(&target).position(|(own, other)| own != other) {
                    found.insert((module[..=depth].to_vec(), target[..=depth].to_vec()));
                }
            }
        }
    }
    found
}

/// The imports that are on a circle, or between two.
fn circles(mut imports: BTreeSet<(Module, Module)>) -> Vec<String> {
    loop {
        let (importers, imported): (BTreeSet<_>, BTreeSet<_>) = imports.iter().cloned().unzip();
        if imports.extract_if(.., |(from, to)| !imported.contains(from) || !importers.contains(to)).count() == 0 {
            return imports.iter().map(|(from, to)| format!("{} -> {}", from.join("::"), to.join("::"))).collect();
        }
    }
}

fn checkers() -> BTreeMap<Module, String> {
    let mut modules = BTreeMap::new();
    read(Path::new("checkers/src"), &[], &mut modules);
    modules
}

#[test]
fn no_import_of_the_checkers_goes_up() {
    let layer = |name: &str| {
        LAYERS.split(' ').position(|layer| layer == name).unwrap_or_else(|| panic!("`{name}` is no layer"))
    };
    let mut upward = imports(&checkers());
    upward.retain(|(from, to)| from.len() == 1 && layer(&from[0]) < layer(&to[0]));
    assert_eq!(upward, BTreeSet::new());
}

#[test]
fn no_crate_has_a_circle_of_imports() {
    let inner = fs::read_dir("crates").unwrap().map(|entry| entry.unwrap().path()).filter(|path| path.is_dir());
    for root in inner.chain([".".into(), "checkers".into()]) {
        let mut modules = BTreeMap::new();
        read(&root.join("src"), &[], &mut modules);
        assert_eq!(circles(imports(&modules)), Vec::<String>::new(), "{}", root.display());
    }
}

#[test]
fn a_circle_is_found_through_lists_and_re_exports() {
    let mut modules = checkers();
    let mut add = |module: [&str; 2], code| modules.get_mut(&module.map(String::from)[..]).unwrap().push_str(code);
    add(["order", "lists"], "use super::{Digraph, Edges};");
    assert_eq!(circles(imports(&modules)), ["order::digraph -> order::lists", "order::lists -> order::digraph"]);
    modules.get_mut(&["specification".to_owned()][..]).unwrap().push_str("fn f(_: crate::Query) {}");
    assert!(circles(imports(&modules)).contains(&"specification -> query".to_owned()));
}

#[test]
fn no_re_export_hides_a_circle() {
    let circle = |root: &str, low: &str, high: &str| {
        let named = [("base", ""), ("low", low), ("high", &format!("use crate::low::Item; {high}"))];
        let mut modules = BTreeMap::from(named.map(|(name, code)| (vec![name.to_owned()], code.to_owned())));
        modules.insert(Vec::new(), root.to_owned());
        circles(imports(&modules))
    };
    let both_ways = ["high -> low", "low -> high"];
    assert_eq!(circle("", "use crate::high::LIMIT;", "pub use crate::base::LIMIT;"), both_ways);
    assert_eq!(circle("#[doc(hidden)] pub use high::LIMIT;", "use crate::LIMIT;", ""), both_ways);
}

#[test]
fn crates_use_only_those_below_them() {
    let map = fs::read_to_string("ARCHITECTURE.md").unwrap();
    let table = map.split("\n\n").find(|paragraph| paragraph.starts_with("| layer |")).unwrap();
    let folders = table.split('`').filter_map(|quoted| quoted.trim_start_matches("crates/").strip_suffix('/'));
    let from_the_top: Vec<&str> = folders.collect();
    let depth = |name: &str| from_the_top.iter().position(|known| *known == name).expect(name);

    for entry in fs::read_dir("crates").unwrap().map(Result::unwrap) {
        let name = entry.file_name().into_string().unwrap();
        let manifest = fs::read_to_string(entry.path().join("Cargo.toml")).unwrap();
        let dependencies = manifest.lines().take_while(|line| *line != "[dev-dependencies]");
        for used in dependencies.filter_map(|line| line.strip_prefix("causet-")?.split(['.', ' ']).next()) {
            assert!(depth(&name) < depth(used), "{name} uses {used}, which is above it");

            let runs_systems = |name: &str| ["lab", "harness", "systems"].contains(&name);
            assert!(
                name == "pipeline" || runs_systems(&name) || !runs_systems(used),
                "{name} runs no system, but uses {used}"
            );
        }
    }
}
