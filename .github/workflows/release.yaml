# Builds the files of a tag and creates a draft release. No signing key is stored here:
# the build is reproducible, so the signature from the maintainer's own build fits these
# files. See docs/internals/contributing.md.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yaml

  # The build runs other people's code, so it gets no token that can write.
  build:
    needs: ci
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Restore the signed tag, which the checkout replaces with a plain one
        env:
          GH_TOKEN: ${{ github.token }}
        run: git -c credential.helper='!gh auth git-credential' fetch --force origin "$GITHUB_REF:$GITHUB_REF"
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
          cache: false
      - run: go tool mage rebuild "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: bin/${{ github.ref_name }}
          if-no-files-found: error

  release:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: release
          path: files
      - name: Create the draft
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: >-
          gh release create "$GITHUB_REF_NAME" files/* --draft --verify-tag
          --title "hrun $GITHUB_REF_NAME"
          --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
