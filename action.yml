name: causet gate
description: Fails a job if traces or histories violate the checks in causet.toml, and says why.
branding:
  icon: git-merge
  color: blue
inputs:
  config:
    description: The configuration.
    default: causet.toml
  inputs:
    description: Traces and histories to use instead of the inputs in the configuration, one per line.
    default: ""
  reports:
    description: The folder for causet.xml (JUnit), causet.sarif, causet.html and causet.json.
    default: causet-report
outputs:
  exit-code:
    description: 0 holds, 1 violated, 2 error, 3 inconclusive, 4 nothing to check.
    value: ${{ steps.gate.outputs.exit-code }}
runs:
  using: composite
  steps:
    - name: Install causet
      shell: bash
      env:
        CAUSET_ACTION: ${{ github.action_path }}
      run: |
        if command -v causet; then exit 0; fi
        # The toolchain is causet's: the job's rust-toolchain.toml or default may be too old for it.
        toolchain=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' "$CAUSET_ACTION/Cargo.toml")
        cargo=(cargo)
        if command -v rustup; then
          rustup toolchain install "$toolchain" --profile minimal --no-self-update
          cargo=(rustup run "$toolchain" cargo)
        fi
        "${cargo[@]}" install --locked --path "$CAUSET_ACTION"
    - name: Gate
      id: gate
      shell: bash
      env:
        CAUSET_CONFIG: ${{ inputs.config }}
        CAUSET_INPUTS: ${{ inputs.inputs }}
        CAUSET_REPORTS: ${{ inputs.reports }}
      run: |
        mkdir -p "$CAUSET_REPORTS"
        inputs=()
        while IFS= read -r line; do
          if [ -n "$line" ]; then inputs+=("$line"); fi
        done <<< "$CAUSET_INPUTS"
        code=0
        causet gate --config "$CAUSET_CONFIG" --report github \
          --report junit="$CAUSET_REPORTS/causet.xml" --report sarif="$CAUSET_REPORTS/causet.sarif" \
          --report html="$CAUSET_REPORTS/causet.html" --report json="$CAUSET_REPORTS/causet.json" \
          -- "${inputs[@]}" || code=$?
        echo "exit-code=$code" >> "$GITHUB_OUTPUT"
        exit "$code"
