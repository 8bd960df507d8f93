name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  # A release waits for these jobs.
  workflow_call:

permissions:
  contents: read

jobs:
  long:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - uses: mamba-org/setup-micromamba@v2
      # The long tests install Debian packages and create network namespaces, which needs root.
      - run: sudo --preserve-env env "PATH=$PATH" npm run test:long -- --shard=${{ matrix.shard }}/${{ strategy.job-total }}

  # The only measurement on more than two real cores. It prints its figures, and fails only if a job fails.
  scaling:
    if: github.ref_type != 'tag'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - run: npm run bench scaling | tee -a "$GITHUB_STEP_SUMMARY"
        shell: bash

  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - run: npm run release audit

  # Volley uses low-level parts of these packages, which can change within the allowed versions.
  newest-dependencies:
    # A release bundles the locked versions, so it does not wait for this job.
    if: github.ref_type != 'tag'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
      - run: npm update zod apache-arrow
      - run: npm install --save-dev @platformatic/kafka@latest
      - run: npm test
      - run: sudo --preserve-env env "PATH=$PATH" npm test -- test/data/formats test/data/schema test/streaming/kafka

  shards:
    runs-on: ubuntu-latest
    outputs:
      list: ${{ steps.list.outputs.list }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        # The number of the day gives each night new seeds. It starts again after 10,000 days, to keep seeds within 32 bits.
        run: echo "list=$(node scripts/stress-all.mjs --shards-of-night=$(($(date +%s) / 86400 % 10000)))" >> "$GITHUB_OUTPUT"

  stress:
    needs: shards
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.shards.outputs.list) }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo --preserve-env env "PATH=$PATH" npm run stress ${{ matrix.suite }}
        env:
          SEEDS: ${{ matrix.seeds }}

  corpora:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - suite: consensus-tables
            repositories: etcd-io/raft
            directories: raft
          - suite: file-corpus
            repositories: apache/parquet-testing apache/arrow-testing
            directories: parquet-testing arrow-testing
          - suite: iceberg-corpus
            repositories: duckdb/duckdb-iceberg
            directories: duckdb-iceberg
          - suite: graphalytics
            repositories: ldbc/ldbc_graphalytics
            directories: ldbc_graphalytics/graphalytics-validation/src/main/resources/validation-graphs
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - name: Run the suite on the other projects' test data
        env:
          REPOSITORIES: ${{ matrix.repositories }}
          DIRECTORIES: ${{ matrix.directories }}
        run: |
          for repository in $REPOSITORIES; do git -C "$RUNNER_TEMP" clone --depth 1 "$GITHUB_SERVER_URL/$repository"; done
          paths=()
          for directory in $DIRECTORIES; do paths+=("$RUNNER_TEMP/$directory"); done
          npm run stress ${{ matrix.suite }} -- "${paths[@]}"
