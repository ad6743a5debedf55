#!/usr/bin/env bash
# Prints the path of a `causet` that was made from the source around this script. It takes the first of:
#
#   1. the binary in the cache;
#   2. the release of this version, if it has the same source and an archive for this platform, whose checksum must be right;
#   3. a build with cargo.
#
# With `source`, `files` or `target` as its argument, it prints the digest of the source, the files in it, or the platform, instead.
#
#   CAUSET_RELEASES   the URL (https or file) under which releases are, as `vVERSION/FILE`; without it, nothing is downloaded
#   CAUSET_SHA256     the checksum that the archive must have; with it, nothing is built
#   CAUSET_CACHE      the folder for binaries, and for what cargo has compiled
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)

say() { echo "causet: $*" >&2; }
die() { say "$@"; exit 2; }
manifest() { sed -n "s/^$1 = \"\([^\"]*\)\".*/\1/p" "$root/Cargo.toml" | head -n 1; }

sha256=(shasum -a 256)
if command -v sha256sum >/dev/null; then sha256=(sha256sum); fi
checksum() { "${sha256[@]}" | cut -c 1-64; }

# All that the binary is compiled from or embeds; a test compares this with the files that the compiler has read.
# The licences of the crates are links in a checkout and in a tar archive, but files in a zip archive.
source_files() (
    cd "$root"
    find Cargo.toml Cargo.lock build.rs src crates checkers/Cargo.toml checkers/src docs CHANGELOG.md \
        integrations/node integrations/python/src testdata/recordings/demo testdata/rides \
        \( -name '.*' -o -name 'LICENSE-*' -o -name __pycache__ -o -name node_modules \) -prune -o -type f -print0
)

# A version does not identify the source: it stays the same from one release until the next.
source_digest() (
    cd "$root"
    source_files | xargs -0 "${sha256[@]}" | sed 's/ [ *]/ /' | LC_ALL=C sort | checksum
)

target() {
    local machine
    machine=$(uname -m | sed 's/^arm64$/aarch64/')
    case $(uname -s) in
        Linux) echo "$machine-unknown-linux-gnu" ;;
        Darwin) echo "$machine-apple-darwin" ;;
        MINGW* | MSYS* | CYGWIN*) echo "$machine-pc-windows-msvc" ;;
        *) echo "$machine-$(uname -s)" ;;
    esac
}

fetch() { # fetch FILE
    curl --fail --silent --show-error --location --retry 2 --connect-timeout 20 --speed-limit 1000 --speed-time 60 \
        --proto '=https,file' --proto-redir '=https' --output "$work/$1" "$CAUSET_RELEASES/v$(manifest version)/$1"
}

listed() { awk -v name="$1" '$2 == name { print $1 }' "$work/SHA256SUMS"; }

# Fails if there is no binary to use. A wrong checksum ends the script: a build would hide it.
download() {
    local archive=causet-$platform.tar.gz expected found
    [ -n "${CAUSET_RELEASES:-}" ] || return 1
    fetch SHA256SUMS || { say "found no release v$(manifest version)"; return 1; }
    grep -qxF "# source $digest" "$work/SHA256SUMS" || { say "the release v$(manifest version) has another source"; return 1; }
    [ -n "$(listed "$archive")" ] || { say "the release has no binary for $platform"; return 1; }
    fetch "$archive" || return 1
    found=$(checksum <"$work/$archive")
    for expected in "$(listed "$archive")" ${CAUSET_SHA256:+"$CAUSET_SHA256"}; do
        [ "$found" = "$expected" ] || die "$archive has the checksum $found, expected $expected"
    done
    (mkdir "$work/bin" && cd "$work/bin" && tar -xzf "../$archive" "$name") || die "$archive has no $name"
    "$work/bin/$name" --version >/dev/null || { say 'the released binary does not run here'; rm "$work/bin/$name"; return 1; }
}

build() {
    local toolchain cargo=(cargo) compiled=${CARGO_TARGET_DIR:-$cache/target}
    toolchain=$(manifest rust-version)
    [ -z "${CAUSET_SHA256:-}" ] || die 'there is no release to compare the given checksum with'
    say 'building from source, once'
    # The toolchain of the caller's project, or the default, may be too old.
    if command -v rustup >/dev/null && ! rustc --version 2>/dev/null | grep -qF "rustc $toolchain."; then
        rustup toolchain install "$toolchain" --profile minimal --no-self-update
        cargo=(rustup run "$toolchain" cargo)
    fi
    command -v "${cargo[0]}" >/dev/null || die "a build needs Rust $toolchain or later; see https://rustup.rs"
    # Cargo compares only the times of files, and would take another revision's build for this one's if it is newer.
    "${cargo[@]}" clean --quiet --locked --release --manifest-path "$root/Cargo.toml" --target-dir "$compiled" --workspace
    PATH=$work/bin:$PATH "${cargo[@]}" install --locked --path "$root" --root "$work" --no-track --target-dir "$compiled"
}

case ${1:-} in
    source) source_digest; exit ;;
    files) source_files | tr '\0' '\n'; exit ;;
    target) target; exit ;;
    '') ;;
    *) die "unknown argument \"$1\"; there are: source, files, target" ;;
esac

cache=${CAUSET_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/causet}
digest=$(source_digest) platform=$(target) name=causet
case $platform in *windows*) name=causet.exe ;; esac
folder=$cache/bin/$(echo "$digest $platform ${CAUSET_SHA256:-}" | checksum)
if [ ! -x "$folder/$name" ]; then
    mkdir -p "$folder"
    work=$(mktemp -d "$cache/work.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    download >&2 || build >&2
    mv "$work/bin/$name" "$folder/$name"
fi
echo "$folder/$name"
