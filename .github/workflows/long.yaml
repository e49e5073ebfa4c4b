name: long

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

env:
  KAFKA: kafka_2.13-4.3.1
  KAFKA_URL: https://archive.apache.org/dist/kafka/4.3.1

jobs:
  # Lists the commands, and downloads Kafka once for all of them.
  prepare:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    outputs:
      commands: ${{ steps.list.outputs.commands }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: |
          commands=$(.ci/long | jq -Rnc '["run"] + [inputs | "long " + split(" ")[0]]')
          echo "commands=$commands" >>"$GITHUB_OUTPUT"
      - id: cache
        uses: actions/cache@v4
        with:
          path: kafka.tgz
          key: ${{ env.KAFKA }}
      - name: Download Apache Kafka, and check its SHA-512
        if: steps.cache.outputs.cache-hit != 'true'
        run: |
          curl -fsSL --retry 4 -o kafka.tgz "$KAFKA_URL/$KAFKA.tgz"
          # Apache publishes the file's name, a colon, and the sum in groups on several lines.
          sum=$(curl -fsSL --retry 4 "$KAFKA_URL/$KAFKA.tgz.sha512" | tr -d ' \r\n' | cut -d: -f2)
          echo "$sum  kafka.tgz" | sha512sum --check --strict
      - uses: actions/upload-artifact@v4
        with:
          name: kafka
          path: kafka.tgz
          retention-days: 1

  test:
    needs: prepare
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(needs.prepare.outputs.commands) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    # The scripts install Debian's packages. Some tests mount disks and make network namespaces.
    container:
      image: debian:12
      options: --privileged --init
    env:
      KAFKA_HOME: /opt/kafka
    steps:
      - run: |
          apt-get update -q
          apt-get install -y -q --no-install-recommends ca-certificates curl default-jdk-headless git libicu72 procps
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0    # the chart is upgraded from the last release
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      - uses: actions/download-artifact@v4
        with:
          name: kafka
          path: artifacts
      - run: mkdir "$KAFKA_HOME" && tar -xzf artifacts/kafka.tgz -C "$KAFKA_HOME" --strip-components=1
      - run: .ci/${{ matrix.command }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.command }}
          path: |
            artifacts/long
            artifacts/tests.log
            failures
