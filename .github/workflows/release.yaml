# Builds and tries the files of a release for a tag. They stay artifacts of the run; nothing is published.
name: release

on:
  push:
    tags: ['*']
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      - name: Install JUnit and the clients
        run: source .ci/setup.sh && install_packages && install_node_client
      - run: .ci/release artifacts/release
      - name: Test the packages from their files
        run: |
          TESTED_RELEASE=$PWD/artifacts/release dotnet test -c Release tests/Interop --filter Interop.Packages
          .ci/aspire.sh artifacts/release
      - name: Run the program in a minimal Debian root
        run: |
          sudo apt-get install -y mmdebstrap debian-archive-keyring
          sudo SUITE=bookworm .ci/slim.sh artifacts/release
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: artifacts/release
          compression-level: 0

  try:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04-arm, windows-2025, macos-15]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: '3.13'
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 21
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: release
      - name: The program of this platform survives a killed leader
        run: |
          pip install pytest 'confluent-kafka[schemaregistry]'
          pip install --no-index --find-links release testbed-kafka
          pytest tests/Interop/Packages/python/test_orders.py
      - name: The npm package and the jar of this platform start a cluster
        run: |
          case $RUNNER_OS in
            Linux) npm=linux-arm64 jar=linux-aarch_64 ;;
            macOS) npm=darwin-arm64 jar=osx-aarch_64 ;;
            Windows) npm=win32-x64 jar=windows-x86_64 ;;
          esac
          cp tests/Interop/Packages/scenarios/* release && cd release && echo {} >package.json
          npm install ./testbed-kafka-1*.tgz ./testbed-kafka-$npm-*.tgz
          calls=$'start tls=true\nproduce orders book\nread orders\nclose'
          node driver.mjs <<<"$calls" | grep null=book
          java -cp testbed-junit-*-$jar.jar Driver.java <<<"$calls" | grep null=book
