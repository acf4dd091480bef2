name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: golang:1.27-bookworm
      # The tests create namespaces and containers. Their overlays cannot be on another
      # overlay, hence the volumes.
      options: --privileged --init
      volumes: [/tmp, /var/tmp, /var/lib/hrun, /var/cache/hrun, /var/lib/containers]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Trust the checkout, which belongs to the runner's user
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
