#!/usr/bin/env bash
# Runs a service against the package Testbed.Aspire, with Aspire's real orchestrator.
# Usage: aspire.sh [FOLDER_OF_PACKAGES]. Without a folder, it packs this checkout.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
feed=$(realpath "${1:-$scratch/feed}")
(($# > 0)) || dotnet pack "$root/runner/Shipping/Packages/Aspire" -p:RunAnalyzers=false -p:PackageOutputPath="$feed"
version=$(basename "$feed"/Testbed.Aspire.*.nupkg .nupkg)
cp -r "$root"/tests/Interop/Packages/aspire/* "$scratch"
cd "$scratch"

# project NAME SDK ITEMS
project() {
    cat >"$1/$1.csproj" <<END
<Project Sdk="$2">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net11.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable>
    <WarningsAsErrors>nullable</WarningsAsErrors>
    <AnalysisLevel>11.0-recommended</AnalysisLevel>
    <CodeAnalysisTreatWarningsAsErrors>true</CodeAnalysisTreatWarningsAsErrors>
  </PropertyGroup>
  <ItemGroup>$3</ItemGroup>
</Project>
END
}
project Worker Microsoft.NET.Sdk "<PackageReference Include='Confluent.Kafka' Version='2.16.0' />"
project Host Aspire.AppHost.Sdk/13.6.5 "<ProjectReference Include='../Worker/Worker.csproj' />
    <PackageReference Include='Testbed.Aspire' Version='${version#Testbed.Aspire.}' />"
dotnet build Host -p:NuGetAudit=false -p:RestoreAdditionalProjectSources="$feed"

mkdir data
TMPDIR=$scratch/data ASPIRE_ALLOW_UNSECURED_TRANSPORT=true ASPIRE_VERSION_CHECK_DISABLED=true \
    ASPIRE_DASHBOARD_TELEMETRY_OPTOUT=true Host/bin/Debug/net11.0/Host

# The orchestrator stops its resources after the host has ended.
timeout 60 bash -c 'while compgen -G "data/testbed-cluster-*" >/dev/null; do sleep 1; done'
