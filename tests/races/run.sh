#!/usr/bin/env bash
# run.sh eslint FILE… | tsc FILE… | node CAUSET | drivers | redis CAUSET | record FOLDER; see README.md.
# Installs its dependencies, in fixed versions, into a cache outside of the repository.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
cache=$(realpath -m "${CARGO_TARGET_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/causet-target}/orms")
mkdir -p "$cache"

use_node() {
    cmp -s "$here/package-lock.json" "$cache/installed.json" || {
        cp "$here"/package{,-lock}.json "$cache"
        (cd "$cache" && npm ci --silent --no-audit --no-fund --ignore-scripts && cp package-lock.json installed.json)
    }
    export NODE_PATH=$cache/node_modules
}

use_python() {
    cmp -s "$here/requirements.txt" "$cache/python/requirements.txt" || {
        python3 -m venv --clear "$cache/python"
        "$cache/python/bin/pip" install --quiet --disable-pip-version-check --no-compile --no-deps --requirement "$here/requirements.txt"
        cp "$here/requirements.txt" "$cache/python"
    }
    unset PYTHONDONTWRITEBYTECODE
    export PATH=$cache/python/bin:$PATH PYTHONPATH=$root/integrations/python/src PYTHONPYCACHEPREFIX=$cache/bytecode
}

# Linters look for modules above the files that they check.
enter_copy_of() { # enter_copy_of FILE…
    use_node
    rm -rf "$cache/sources" && mkdir "$cache/sources"
    (cd "$root" && cp --parents "$@" "$cache/sources")
    cd "$cache/sources"
}

case ${1:-} in
eslint)
    enter_copy_of "${@:2}"
    cp "$here/eslint.config.mjs" .
    ../node_modules/.bin/eslint --max-warnings 0 "${@:2}"
    ;;
tsc)
    enter_copy_of "${@:2}"
    ../node_modules/.bin/tsc --noEmit --strict --checkJs --skipLibCheck --module nodenext --target esnext "${@:2}"
    ;;
node)
    CAUSET_BIN=$(realpath "${2:?name the binary}")
    export CAUSET_BIN
    use_node
    python3 -B "$here/servers.py" python3 -B "$here/with_redis.py" node --test --test-concurrency 1 --test-reporter spec "$root"/integrations/node/test/*.test.js
    ;;
drivers)
    use_python
    python "$here/servers.py" pytest --quiet -p no:cacheprovider "$root/integrations/python/tests/on_postgres.py"
    ;;
redis)
    CAUSET_BIN=$(realpath "${2:?name the binary}")
    export CAUSET_BIN
    use_python
    python "$here/with_redis.py" pytest --quiet -p no:cacheprovider "$root/integrations/python/tests/on_redis.py"
    pytest --quiet -p no:cacheprovider "$here/rq_drill.py"
    ;;
record)
    folder=${2:?name a folder for the recordings}
    use_node
    use_python
    python "$here/record_tutorial.py" "$folder/tutorial"
    python "$here/record.py" "$folder/stock"
    python "$here/record.py" "$folder/setup" --setup
    ;;
*)
    echo 'usage: run.sh eslint FILE… | tsc FILE… | node CAUSET | drivers | redis CAUSET | record FOLDER' >&2
    exit 2
    ;;
esac
