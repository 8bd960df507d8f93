name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  pack:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - name: Check that the tag matches the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./packages/volley/package.json").version')"
      - name: Name this repository in the package, which provenance requires
        run: npm pkg set -w packages/volley repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo --preserve-env env "PATH=$PATH" sh -c 'bash .ci/run && npm run test:long && npm run build && npm pack -w packages/volley'
      - uses: actions/upload-artifact@v4
        with:
          name: tarball
          path: volley-*.tgz
          if-no-files-found: error

  # A separate job, so that no code of the project or of its dependencies runs with the right to publish.
  publish:
    needs: pack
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
          node-version: 24
      - run: npm publish ./volley-*.tgz --provenance --access public
