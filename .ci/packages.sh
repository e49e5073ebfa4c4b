#!/usr/bin/env bash
# Runs the template's tests from the packages, for a service that names old versions of common libraries.
# Usage: packages.sh [FOLDER_OF_PACKAGES]. Without a folder, it packs this checkout.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
feed=$(realpath "${1:-$scratch/feed}")
options=(-m:1 -p:NuGetAudit=false -p:RestoreAdditionalProjectSources="$feed" -p:RestorePackagesPath="$scratch/packages")
cd "$scratch"

(($# > 0)) || dotnet pack "$root/Testbed.sln" -p:RunAnalyzers=false -p:PackageOutputPath="$feed"
dotnet new install "$feed"/Testbed.Templates.*.nupkg --debug:custom-hive "$scratch/hive"
dotnet new testbed-tests -o Old --debug:custom-hive "$scratch/hive"
sed -i '/"Confluent.Kafka"/d' Old/Worker/*.csproj

# The build names the missing line only if neither the test project nor its service names the client.
mkdir Bare Service
project() {
    echo "<Project Sdk='Microsoft.NET.Sdk'><PropertyGroup><TargetFramework>net11.0</TargetFramework></PropertyGroup>
        <ItemGroup>$2</ItemGroup></Project>" >"$1/$1.csproj"
}
expect_advice() {
    project Bare "<PackageReference Include='Testbed.Testing.Xunit' Version='*-*' />$2"
    dotnet build Bare "${options[@]}" | tee build.log
    [[ $(sort -u build.log | grep -c 'TESTBED001.*<PackageReference Include="Confluent.Kafka"') == "$1" ]]
}
oldest="<PackageReference Include='Confluent.Kafka' Version='2.6.1' />"
project Service "$oldest"
expect_advice 1 ''
expect_advice 0 "$oldest"
expect_advice 0 "<ProjectReference Include='../Service/Service.csproj' />"

# If a package of ours needs a later version of one of these, the restore fails with NU1605.
cat >Directory.Build.props <<'END'
<Project>
  <ItemGroup>
    <PackageReference Include="Confluent.Kafka" Version="2.6.1" />
    <PackageReference Include="Google.Protobuf" Version="3.15.6" />
    <PackageReference Include="Apache.Avro" Version="1.12.1" />
    <PackageReference Include="Microsoft.IdentityModel.Tokens" Version="7.1.2" />
  </ItemGroup>
</Project>
END
cat >Old/FormatTests.cs <<'END'
using Confluent.Kafka;
using Google.Protobuf.WellKnownTypes;
using Testbed.Testing.Simulation;
using Xunit;

public sealed class FormatTests
{
    [ClusterProperty(MaxTest = 2)]
    public void Each_format_works(SimulatedCluster cluster)
    {
        Check("AVRO", "\"int\"", 7);
        Check("JSON", """{"type":"integer"}""", 7);
        Check("PROTOBUF", """syntax = "proto3"; package google.protobuf; message SourceContext { string file_name = 1; }""",
            new SourceContext { FileName = "a" });

        void Check<T>(string type, string schema, T value)
        {
            cluster.RegisterSchema($"{type}-value", schema, type);
            cluster.Produce(type, new[] { value });
            cluster.RunUntilQuiet();
            Assert.Equal([value], cluster.ReadAll<Null, T>(type));
        }
    }
}
END
dotnet test Old "${options[@]}"

# A package with copies of libraries must have their licences.
for copy in "$scratch"/packages/testbed.*/*/lib/*/Testbed.Private.*.dll; do
    grep -q 'Permission is hereby granted' "${copy%/lib/*}/THIRD-PARTY-NOTICES.txt"
done
