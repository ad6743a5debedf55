//! Tests `integrations/install.sh` and the hook, on a small source tree, with releases in a folder and a stand-in for cargo.

use crate::kit::{Desk, Launch, Ran, skip_without};
use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

/// What the scripts run, besides the utilities of POSIX.
const PROGRAMS: &[&str] = &["bash", "curl", "gzip", "sha256sum", "tar"];

/// It logs the arguments of an installation, and installs a script that says `built`.
const CARGO: &str = r#"#!/bin/sh
case $* in *" --root "*) echo "$*" >>cargo.log ;; *) exit ;; esac
while [ "$1" != --root ]; do shift; done
mkdir -p "$2/bin" && printf '#!/bin/sh\necho built "$@"\n' >"$2/bin/causet" && chmod +x "$2/bin/causet"
"#;

struct Machine(Desk);

impl Machine {
    /// A checkout, and a release of it whose binary runs this command.
    fn new(released: &str) -> Self {
        let machine = Self(Desk::vacant("with a space"));
        for file in ["Cargo.toml", ".ci/release", "integrations/install.sh", "integrations/pre-commit.sh"] {
            machine.write(&format!("source/{file}"), &fs::read_to_string(file).unwrap());
        }
        for file in [
            "Cargo.lock",
            "src/a",
            "checkers/Cargo.toml",
            "checkers/src/a",
            "build.rs",
            "crates/a",
            "CHANGELOG.md",
            "docs/reference/a",
            "integrations/node/a",
            "integrations/python/src/a",
            "testdata/recordings/demo/a",
            "testdata/rides/a",
        ] {
            machine.write(&format!("source/{file}"), "");
        }
        machine.write("tools/cargo", CARGO);
        machine.write("causet", &format!("#!/bin/sh\n{released}\n"));
        machine.write(&format!("{}/causet.whl", release()), "");
        let archive = format!("{}/causet-$(source/integrations/install.sh target).tar.gz", release());
        machine.stdout(&format!("tar -czf {archive} causet && source/.ci/release sums {}", release()));
        machine
    }

    fn write(&self, name: &str, text: &str) {
        fs::set_permissions(self.0.write(name, text), fs::Permissions::from_mode(0o755)).unwrap();
    }

    fn run(&self, script: &str) -> Ran {
        let releases = format!("file://{}/releases", self.0.display()).replace(' ', "%20");
        Command::new("bash")
            .args(["-ec", script])
            .current_dir(&self.0)
            .env_clear()
            .env("PATH", format!("{}/tools:/usr/bin:/bin", self.0.display()))
            .env("HOME", &self.0)
            .env("CAUSET_RELEASES", releases)
            .ran()
    }

    fn stdout(&self, script: &str) -> String {
        self.run(script).exits(0).stdout
    }

    fn builds(&self) -> usize {
        fs::read_to_string(self.0.join("cargo.log")).unwrap_or_default().lines().count()
    }
}

fn release() -> String {
    format!("releases/v{}", env!("CARGO_PKG_VERSION"))
}

const HOOK: &str = "source/integrations/pre-commit.sh -q";
const RELEASED: &str = r#"echo released "$@""#;

#[test]
fn a_release_of_the_same_source_is_downloaded_once() {
    skip_without!(PROGRAMS);
    let machine = Machine::new(RELEASED);
    assert_eq!(machine.stdout(HOOK), "released gate -q\n");
    assert_eq!(machine.stdout(&format!("rm -r releases; {HOOK}")), "released gate -q\n");
    assert_eq!(machine.builds(), 0);
}

#[test]
fn a_licence_is_the_same_source_as_a_link_and_as_a_file() {
    skip_without!(PROGRAMS);
    let (machine, digest) = (Machine::new(RELEASED), "source/integrations/install.sh source");
    let linked = machine.stdout(&format!("ln -s ../LICENSE-MIT source/crates/LICENSE-MIT; {digest}"));
    let unzipped = "rm source/crates/LICENSE-MIT; printf ../LICENSE-MIT >source/crates/LICENSE-MIT";
    assert_eq!(machine.stdout(&format!("{unzipped}; {digest}")), linked);
}

#[test]
fn a_new_file_of_a_recorder_is_another_source_but_its_bytecode_is_not() {
    skip_without!(PROGRAMS);
    let (machine, digest) = (Machine::new(RELEASED), "source/integrations/install.sh source");
    for (file, counts) in [
        ("python/src/causet/_tap/new/deep.py", true),
        ("node/tap/new.js", true),
        ("python/src/causet/_tap/__pycache__/sql.pyc", false),
        ("node/node_modules/pg/index.js", false),
    ] {
        let before = machine.stdout(digest);
        machine.write(&format!("source/integrations/{file}"), "");
        assert_eq!(machine.stdout(digest) != before, counts, "{file}");
    }
}

/// The files of the checkout that the compiler has read for our libraries, by the lists that it writes beside them.
fn compiled_files() -> BTreeSet<PathBuf> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).canonicalize().unwrap();
    let mut files = BTreeSet::new();
    let entries = |folder: PathBuf| fs::read_dir(folder).into_iter().flatten().map(|entry| entry.unwrap().path());

    // Cargo puts a library into build/PACKAGE/HASH/out.
    let builds = entries(Path::new(env!("CARGO_BIN_EXE_causet")).with_file_name("build")).flat_map(entries);
    for library in builds.flat_map(|build| entries(build.join("out"))) {
        let name = library.file_name().unwrap().to_str().unwrap();
        let Some(rest) = name.strip_prefix("libcauset").and_then(|name| name.strip_suffix(".rlib")) else { continue };

        // Each file is also the target of an empty rule. A list of an earlier build may name one that is gone.
        let rules = fs::read_to_string(library.with_file_name(format!("causet{rest}.d"))).unwrap();
        let paths = rules.lines().filter_map(|line| line.strip_suffix(':')).map(|path| path.replace("\\ ", " "));
        let paths = paths.filter_map(|path| root.join(path).canonicalize().ok());
        files.extend(paths.filter_map(|path| Some(path.strip_prefix(&root).ok()?.to_owned())));
    }
    files
}

#[test]
fn the_digest_has_all_that_the_binary_is_made_of() {
    skip_without!(PROGRAMS);
    let files = Command::new("bash").args(["integrations/install.sh", "files"]).ran().stdout;
    let digested: BTreeSet<PathBuf> = files.lines().map(PathBuf::from).collect();
    let compiled = compiled_files();

    assert!(compiled.contains(Path::new("integrations/python/src/causet/_tap/__init__.py")), "{compiled:?}");
    let omitted: Vec<_> = compiled.difference(&digested).collect();
    assert!(omitted.is_empty(), "`source_files` in integrations/install.sh omits {omitted:?}");
}

#[test]
fn without_a_release_that_fits_it_is_built_once() {
    skip_without!(PROGRAMS);
    let cases = [
        ("none", RELEASED, "rm -r releases"),
        ("unset", RELEASED, "unset CAUSET_RELEASES"),
        ("source", RELEASED, "echo changed >source/src/a"),
        ("platform", RELEASED, "grep -v tar.gz releases/*/SHA256SUMS >sums; cp sums releases/*/SHA256SUMS"),
        ("libc", "exit 127", "true"),
    ];
    for (name, released, change) in cases {
        let machine = Machine::new(released);
        assert_eq!(machine.stdout(&format!("{change}; {HOOK}; {HOOK}")), "built gate -q\n".repeat(2), "{name}");
        assert_eq!(machine.builds(), 1, "{name}");
    }
}

#[test]
fn a_wrong_checksum_installs_nothing() {
    skip_without!(PROGRAMS);
    let cases = [
        ("echo >>$(echo releases/*/*.tar.gz)", "has the checksum"),
        ("export CAUSET_SHA256=0123", "expected 0123"),
        ("export CAUSET_SHA256=0123; rm -r releases", "no release to compare"),
    ];
    for (change, message) in cases {
        let machine = Machine::new(RELEASED);
        let ran = machine.run(&format!("{change}; {HOOK}")).exits(2).warns(message);
        assert_eq!((&*ran.stdout, machine.builds()), ("", 0), "{ran}");
        assert_eq!(machine.stdout("find .cache -type f"), "");
    }
}

#[test]
fn the_dockerfile_passes_the_release_and_its_checksum_to_the_script() {
    let dockerfile = fs::read_to_string("integrations/Dockerfile").unwrap();
    let (before, _) = dockerfile.split_once("bash integrations/install.sh").unwrap();
    let (_, stage) = before.rsplit_once("\nFROM ").unwrap();
    let arguments: Vec<&str> = stage.lines().filter_map(|line| line.strip_prefix("ARG ")).collect();
    assert_eq!(arguments, ["CAUSET_RELEASES", "CAUSET_SHA256", "CAUSET_COMMIT"]);
}

#[test]
fn a_build_has_the_toolchain_of_causet() {
    skip_without!(PROGRAMS);
    let machine = Machine::new(RELEASED);
    machine.write("tools/rustc", "#!/bin/sh\necho rustc 1.70.0\n");
    machine.write("tools/rustup", "#!/bin/sh\n[ \"$1\" != run ] || exec cargo \"$@\"\n");
    machine.stdout(&format!("unset CAUSET_RELEASES; {HOOK}"));
    let expected = format!("run {} cargo install --locked --path ", env!("CARGO_PKG_RUST_VERSION"));
    assert!(machine.stdout("cat cargo.log").starts_with(&expected));
}

#[test]
fn the_action_puts_the_release_of_its_repository_on_the_path() {
    skip_without!(PROGRAMS);
    let machine = Machine::new(RELEASED);
    let blocks = crate::kit::workflows::run_blocks(&fs::read_to_string("action.yml").unwrap());
    let runner = "mkdir -p ann/causet/releases; mv releases ann/causet/releases/download
        export GITHUB_SERVER_URL=${CAUSET_RELEASES%/releases} CAUSET_RELEASES= CAUSET_REPOSITORY=ann/causet CAUSET_ACTION=source
        export GITHUB_OUTPUT=output GITHUB_PATH=path RUNNER_OS=Linux RUNNER_ARCH=X64";
    let printed = machine.stdout(&format!("{runner}\n{}{}\nPATH=$(cat path) causet", blocks[0], blocks[1]));
    assert_eq!(printed, "released\n");
    let source = machine.stdout("source/integrations/install.sh source");
    assert_eq!(machine.stdout("cat output"), format!("key=causet-Linux-X64-{source}"));
}
