# Runs a new user's first commands. The full checks are in gate.yml.
name: First run

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  first-run:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, ubuntu-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27" # With go-version-file, the job would get the oldest release that go.mod allows.
          check-latest: true
      - name: Run challenge 3d
        # A shared runner may miss a latency target, which fails the task, but the run must be valid.
        run: |
          go tool -modfile tools/go.mod task test-broadcast || echo "::warning::The task failed; checking the verdict."
          jq --exit-status '."valid?" == true' store/latest/results.json
      - name: Run the tests
        if: ${{ !cancelled() }}
        run: go test ./...
      - name: Simulate a Go program
        if: ${{ !cancelled() }}
        run: ./eddy sim g-set --bin ./examples/gset --time-limit 10 --nemesis partition --nemesis-interval 2 --seed 1
