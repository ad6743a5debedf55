# Shared by the scripts in .ci, which source it from the root of the repository.

# A target folder outside the checkout keeps repeated runs warm.
cache=${XDG_CACHE_HOME:-$HOME/.cache}
export CARGO_TARGET_DIR="${CARGO_TARGET_DIR:-$cache/causet-target}"
export CARGO_TERM_COLOR=never NO_COLOR=1
causet=$CARGO_TARGET_DIR/debug/causet

step() { printf '\n== %s (%ss)\n' "$1" "$SECONDS"; }

need() { # need PROGRAM DEBIAN-PACKAGE
    type -P "$1" >/dev/null && return
    if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
        apt-get update -qq && apt-get install --yes -qq --no-install-recommends "$2"
    else
        echo "$1 is missing; install it (Debian: $2)" >&2
        return 1
    fi
}

# Debian's python3 alone can't make a virtual environment.
need_python() { python3 -c 'import ensurepip' 2>/dev/null || need ensurepip python3-venv; }

# Debian's Node.js is too old.
need_node() {
    local major
    major=$(node --print 'process.versions.node.split(".")[0]' 2>/dev/null) || major=0
    [ "$major" -ge 26 ] && return

    local prefix=$cache/causet-node-26
    if ! command -v micromamba >/dev/null && [ ! -x "$prefix/bin/node" ]; then
        echo 'Node.js 26 is missing; install it, or micromamba' >&2
        return 1
    fi
    [ -x "$prefix/bin/node" ] || micromamba create --yes --quiet --prefix "$prefix" --channel conda-forge 'nodejs=26'
    export PATH=$prefix/bin:$PATH
}

# Sets `venv` to an environment with the linters and the test tools of the Python package.
use_python_tools() {
    local requirements=integrations/python/requirements-dev.txt
    venv=$CARGO_TARGET_DIR/python
    need_python
    cmp -s "$requirements" "$venv/requirements.txt" || {
        python3 -m venv --clear "$venv"
        "$venv/bin/pip" install --quiet --disable-pip-version-check --no-compile --requirement "$requirements"
        cp "$requirements" "$venv/requirements.txt"
    }
    export PYTHONPYCACHEPREFIX=$venv/cache/bytecode RUFF_CACHE_DIR=$venv/cache/ruff MYPY_CACHE_DIR=$venv/cache/mypy
}

expect() { # expect CODE COMMAND…
    local want=$1 got=0
    shift
    "$@" >/dev/null 2>&1 || got=$?
    if [ "$got" -ne "$want" ]; then
        printf 'exit code %s, expected %s: %s\n' "$got" "$want" "$*"
        exit 1
    fi
}

expect_violation() { # expect_violation TEXT COMMAND…
    local text=$1 output got=0
    shift
    output=$("$@" 2>&1) || got=$?
    if [ "$got" -ne 1 ] || [[ $output != *"$text"* ]]; then
        printf '%s\nexit code %s, expected 1 and "%s": %s\n' "$output" "$got" "$text" "$*"
        exit 1
    fi
}

# What `cargo test --workspace` runs besides Rust, a C compiler and a shell. With the word `programs` in CAUSET_SERVERS, a test
# fails without its program, where it would be skipped.
need_test_programs() {
    need cc build-essential
    need curl curl
    need ip iproute2
    need ps procps
    need prlimit util-linux
    need xmllint libxml2-utils
    need_python
    need redis-server redis-server
    compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || need initdb postgresql
}
