name: causet gate
description: Fails a job if traces or histories violate the checks in causet.toml, and says why.
branding:
  icon: git-merge
  color: blue
inputs:
  run:
    description: A command for bash, such as pytest. The gate runs it, and checks the spans and histories that it produces.
    default: ""
  listen:
    description: With `run`, the [ADDRESS:]PORT to which services that were started earlier send their spans.
    default: ""
  config:
    description: The configuration, if not causet.toml. With `run`, there need not be one.
    default: ""
  inputs:
    description: Traces and histories to use instead of the inputs in the configuration, one per line.
    default: ""
  reports:
    description: The folder for causet.xml (JUnit), causet.sarif, causet.html, causet.md and causet.json.
    default: causet-report
  releases:
    description: The URL under which releases are, if not those of the action's repository.
    default: ""
  sha256:
    description: The checksum that the released archive for the runner must have. With it, nothing is built.
    default: ""
outputs:
  exit-code:
    description: 0 holds, 1 violated, 2 error, 3 unknown, 4 nothing to check.
    value: ${{ steps.gate.outputs.exit-code }}
runs:
  using: composite
  steps:
    - name: Look for causet
      id: look
      shell: bash
      env:
        CAUSET_ACTION: ${{ github.action_path }}
      run: |
        if command -v causet; then exit 0; fi
        source=$(bash "$CAUSET_ACTION/integrations/install.sh" source)
        # A binary that was built on one image may not run on an older one.
        echo "key=causet-${ImageOS:-$RUNNER_OS}-$RUNNER_ARCH-$source" >> "$GITHUB_OUTPUT"
    - id: cached
      if: steps.look.outputs.key
      uses: actions/cache/restore@v5
      with:
        path: ${{ runner.temp }}/causet/bin
        key: ${{ steps.look.outputs.key }}-${{ inputs.sha256 }}
    - name: Install causet
      if: steps.look.outputs.key
      shell: bash
      env:
        CAUSET_ACTION: ${{ github.action_path }}
        CAUSET_CACHE: ${{ runner.temp }}/causet
        CAUSET_REPOSITORY: ${{ github.action_repository }}
        CAUSET_RELEASES: ${{ inputs.releases }}
        CAUSET_SHA256: ${{ inputs.sha256 }}
      run: |
        export CAUSET_RELEASES=${CAUSET_RELEASES:-${CAUSET_REPOSITORY:+$GITHUB_SERVER_URL/$CAUSET_REPOSITORY/releases/download}}
        binary=$(bash "$CAUSET_ACTION/integrations/install.sh")
        dirname "$binary" >> "$GITHUB_PATH"
    # Before the gate, because a job that fails would save nothing at its end.
    - if: steps.look.outputs.key && steps.cached.outputs.cache-hit != 'true'
      uses: actions/cache/save@v5
      with:
        path: ${{ runner.temp }}/causet/bin
        key: ${{ steps.look.outputs.key }}-${{ inputs.sha256 }}
    - name: Gate
      id: gate
      shell: bash
      env:
        CAUSET_RUN: ${{ inputs.run }}
        CAUSET_LISTEN: ${{ inputs.listen }}
        CAUSET_CONFIG: ${{ inputs.config }}
        CAUSET_INPUTS: ${{ inputs.inputs }}
        CAUSET_REPORTS: ${{ inputs.reports }}
      run: |
        mkdir -p "$CAUSET_REPORTS"
        inputs=()
        while IFS= read -r line; do
          if [ -n "$line" ]; then inputs+=("$line"); fi
        done <<< "$CAUSET_INPUTS"
        options=(--report github)
        if [ -n "$CAUSET_CONFIG" ]; then options+=(--config "$CAUSET_CONFIG"); fi
        if [ -n "$CAUSET_LISTEN" ]; then options+=(--listen "$CAUSET_LISTEN"); fi
        if [ -n "$CAUSET_RUN" ]; then
          if [ "${#inputs[@]}" -gt 0 ]; then
            echo "::error::give the action either run or inputs"
            echo "exit-code=2" >> "$GITHUB_OUTPUT"
            exit 2
          fi
          options+=(--run)
          inputs=("$BASH" --noprofile --norc -eo pipefail -c "$CAUSET_RUN")
        fi
        code=0
        causet gate "${options[@]}" --report markdown="$CAUSET_REPORTS/causet.md" \
          --report junit="$CAUSET_REPORTS/causet.xml" --report sarif="$CAUSET_REPORTS/causet.sarif" \
          --report html="$CAUSET_REPORTS/causet.html" --report json="$CAUSET_REPORTS/causet.json" \
          -- "${inputs[@]}" || code=$?
        echo "exit-code=$code" >> "$GITHUB_OUTPUT"
        exit "$code"
