# Once a week, the parts of .ci/full.
name: full

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: |
          parts=$(.ci/full --list | jq --raw-input --null-input --compact-output '[inputs]')
          echo "parts=$parts" >> "$GITHUB_OUTPUT"

  part:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    runs-on: ubuntu-24.04
    container:
      image: rust:1.100-bookworm
      # These parts need namespaces and /dev/fuse. The runner is a virtual machine of its own.
      options: --init ${{ contains(fromJSON('["clusters", "findings", "power", "backends"]'), matrix.part) && '--privileged' || '' }}
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with:
          # The part `scripts` reads a release from the history.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: apt-get update -qq && apt-get install --yes -qq --no-install-recommends iproute2 postgresql procps python3-venv redis-server
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Allow user namespaces without root, which Ubuntu 24.04 restricts
        if: matrix.part == 'clusters'
        run: sysctl --ignore --write kernel.apparmor_restrict_unprivileged_userns=0
      # A cache for each part would exceed the quota, so all read that of the gate, and share one for optimized builds.
      - uses: actions/cache/restore@v5
        with:
          # .ci/common.sh chooses the target folder.
          path: |
            /usr/local/cargo/registry
            ~/.cache/causet-target
          key: gate-${{ hashFiles('Cargo.lock', 'Cargo.toml') }}
      - uses: actions/cache@v5
        if: contains(fromJSON('["exhaustive", "speed", "findings", "power", "backends", "application", "orms", "provoke", "spark"]'), matrix.part)
        with:
          path: ~/.cache/causet-target/installs
          key: optimized-${{ hashFiles('Cargo.lock', 'Cargo.toml') }}
      - run: .ci/full ${{ matrix.part }}
