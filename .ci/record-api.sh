#!/usr/bin/env bash
# Rewrites PublicAPI.Unshipped.txt of each library from the compiler's findings. Run it after an intended change of the
# public API, and review the diff. Unlike `dotnet format`, it also covers the generated protocol messages.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
export DOTNET_CLI_UI_LANGUAGE=en LC_ALL=C

if ! log=$(dotnet build runner -c Release --no-incremental -tl:off -p:TreatWarningsAsErrors=false); then
    grep ': error ' <<<"$log" >&2
    exit 1
fi

# Prints the symbols that rule $1 reports for the project in folder $2.
symbols() {
    sed -nE "s#.*warning $1: Symbol '(.*)' is (not )?part of .*/$2/[^/]*csproj\]\$#\1#p" <<<"$log"
}

for list in $(git ls-files '*/PublicAPI.Unshipped.txt'); do
    folder=$(dirname "$list")
    { grep -vxFf <(symbols RS0017 "$folder") "$list"; symbols RS0016 "$folder"; } | sort -u -o "$list"
done
git diff --stat -- '*/PublicAPI.Unshipped.txt'
