# Runs the gate and the set wide as parallel jobs. A test checks that every step is in exactly one of them.
name: Gate

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  gate:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: linters
            steps: gofmt vet types eddyvet starters staticcheck tools otlp
          - name: tests
            steps: engines tests
          - name: commands
            steps: histories pages seeds manual outside readme archive browser clusters
          - name: race
            steps: install short processes race
          - name: wide
            steps: wide-types wide-fuzz wide-tests
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The tests of compatibility read earlier releases.
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27" # With go-version-file, the job would get the oldest release that go.mod allows.
          check-latest: true
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - name: Install Rust
        run: |
          rustup toolchain install 1.100 --profile minimal --component clippy,rustfmt --target wasm32-wasip1
          rustup default 1.100
      - name: Download the early releases of Go, whose tests are skipped without them
        if: ${{ matrix.name == 'tests' }}
        run: |
          for version in $(grep '^var earlyToolchains' internal/engine/native/toolchain_test.go | grep -o 'go1[0-9.]*'); do
            GOTOOLCHAIN=$version go version
          done
      - name: Run the steps
        run: .ci/run modules ${{ matrix.steps }}
        env:
          GOTOOLCHAIN: auto
