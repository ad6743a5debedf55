#!/usr/bin/env bash
# The hook of pre-commit: `causet gate`, with the binary of the revision that pre-commit has cloned.
set -euo pipefail
here=$(dirname "$0")

if [ -z "${CAUSET_BIN:-}" ]; then
    # In a hook, git's variables name the user's repository, so the file is named.
    origin=$(git config --file "$here/../.git/config" remote.origin.url 2>/dev/null || true)
    case $origin in
        https://github.com/*) export CAUSET_RELEASES=${CAUSET_RELEASES-${origin%.git}/releases/download} ;;
    esac
    CAUSET_BIN=$(env -u GIT_DIR -u GIT_INDEX_FILE -u GIT_WORK_TREE bash "$here/install.sh")
fi
exec "$CAUSET_BIN" gate "$@"
