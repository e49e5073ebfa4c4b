name: platforms

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, ubuntu-24.04-arm, windows-2025, macos-15]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      - name: Commands, brokers in a test, and cultures
        run: dotnet test -c Release tests/Platforms
      - name: Hashes of 50 seeds and of a failing service test
        run: dotnet run -c Release --no-build --project tests/Platforms -- 50 service >hashes.txt
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.system }}
          path: hashes.txt
      - name: Programs in the simulator
        run: |
          dotnet test -c Release tests/Programs
          dotnet test -c Release tests/Examples
      - name: The template
        run: |
          dotnet pack Testbed.sln
          dotnet nuget add source "$PWD/artifacts/package/release" --name testbed
          dotnet new install artifacts/package/release/Testbed.Templates.*.nupkg
          cd "$RUNNER_TEMP"
          dotnet new testbed-tests -o Greetings
          dotnet test Greetings
      - name: Install on Linux and macOS
        if: runner.os != 'Windows'
        run: sh install.sh
      - name: Install on Windows
        if: runner.os == 'Windows'
        shell: pwsh
        run: |
          dotnet publish runner -o "$HOME/.dotnet/tools"
          & "$HOME/.dotnet/tools/testbed" --version

  compare:
    needs: test
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/download-artifact@v4
      - name: All systems have the same hashes
        run: diff --from-file ubuntu-24.04/hashes.txt ./*/hashes.txt
