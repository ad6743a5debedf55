- id: causet-gate
  name: causet gate
  description: Runs the checks in causet.toml, and fails if one is violated.
  entry: integrations/pre-commit.sh
  language: script
  pass_filenames: false
  always_run: true
