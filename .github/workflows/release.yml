name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  pack:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - name: Check that the tag matches the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./packages/volley/package.json").version')"
      - name: Check that release.json names this repository, which provenance requires
        run: test "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" = "$(node -p 'require("./release.json").repository')"
      - run: npm run release pack
      - run: npm run release rehearse -- dist/release/*.tgz
      - uses: actions/upload-artifact@v4
        with:
          name: tarball
          path: dist/release/*.tgz
          if-no-files-found: error

  test:
    needs: pack
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo --preserve-env env "PATH=$PATH" bash .ci/run

  # The long tests, and every stress suite with all its seeds.
  nightly:
    needs: pack
    uses: ./.github/workflows/nightly.yml

  platforms:
    needs: pack
    uses: ./.github/workflows/platforms.yml

  # A separate job, so that no code of the project or of its dependencies runs with the right to publish.
  publish:
    needs: [pack, test, nightly, platforms]
    runs-on: ubuntu-latest
    environment: release
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: tarball
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - name: Publish, unless this is the first version, which trusted publishing cannot create
        env:
          DIST_TAG: ${{ contains(github.ref_name, '-') && 'next' || 'latest' }}
        run: |
          name="$(tar -xzOf ./*.tgz package/package.json | jq -r .name)"
          if npm view "$name" name --json | grep -q '"code": "E404"'; then
            echo "::warning::$name does not exist yet. Publish this run's tarball by hand: see docs/internals/releasing.md."
          else
            npm publish ./*.tgz --provenance --tag "$DIST_TAG"
          fi
