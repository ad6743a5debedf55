//! Circles of imports between the modules of a folder. No crate has one.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// The modules of `checkers/src` from the bottom up. Each may import only those before it.
const LAYERS: &str = "suggest intern order history verdict budget explain vocabulary specification search models isolation properties query online recorder";

/// A module as its path from the root of the crate.
type Module = Vec<String>;

/// The code of each module, without comments, tests, and re-exports that only keep a released path.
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
        let code = lines.collect::<Vec<_>>().join("\n");
        let is_shown = |statement: &&str| !(statement.contains("#[doc(hidden)]") && statement.contains("pub use"));
        found.insert(own, code.split_inclusive(';').filter(is_shown).collect());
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

/// The module that defines what a path names, through the `use` lines of the modules on the way.
fn resolve(modules: &BTreeMap<Module, String>, from: &Module, path: &[String]) -> Module {
    let mut at = from.clone();
    for name in path {
        let child = [&at[..], std::slice::from_ref(name)].concat();
        match name.as_str() {
            "self" => {}
            "crate" => at.clear(),
            "super" => drop(at.pop()),
            _ if modules.contains_key(&child) => at = child,
            _ => {
                let mut used = modules[&at].split("use ").skip(1).flat_map(paths);
                let source = used.find(|source| source.len() > 1 && source.last() == Some(name));
                let is_own = |first: &String| {
                    ["crate", "super"].contains(&&**first)
                        || modules.contains_key(&[&at[..], std::slice::from_ref(first)].concat())
                };
                return source
                    .filter(|source| is_own(&source[0]))
                    .map_or_else(|| at.clone(), |source| resolve(modules, &at, &source));
            }
        }
    }
    at
}

/// Pairs of modules in one folder of which the first imports the second. A folder stands for all that is in it.
fn imports(modules: &BTreeMap<Module, String>) -> BTreeSet<(Module, Module)> {
    let mut found = BTreeSet::new();
    for (module, code) in modules {
        let starts = ["crate::", "super::"].into_iter().flat_map(|prefix| code.match_indices(prefix));
        for path in starts.filter(|(at, _)| !code[..*at].ends_with([':', '$'])).flat_map(|(at, _)| paths(&code[at..])) {
            let target = resolve(modules, module, &path);
            let is_layered = modules.contains_key(&["specification".to_owned()][..]);
            assert!(
                !is_layered || module.is_empty() || !target.is_empty(),
                "{module:?} imports {path:?} from the root of the crate"
            );
            // A module may use what its parent defines.
            if let Some(depth) = module.iter().zip(&target).position(|(own, other)| own != other) {
                found.insert((module[..=depth].to_vec(), target[..=depth].to_vec()));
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
