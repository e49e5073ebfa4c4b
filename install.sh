#!/bin/sh
# Builds the testbed program from source and installs it as one file. Needs git and the .NET 10 SDK.
set -eu

usage() {
    cat <<'END'
Usage: sh install.sh [--from GIT_URL] [--to DIR] [--uninstall]

  --from GIT_URL  Builds a clone of this repository. Default: the checkout that holds this script.
  --to DIR        Installs DIR/testbed. Default: ~/.local/bin.
  --uninstall     Removes DIR/testbed. Data directories stay.

Run it again to upgrade.
END
}

fail() {
    printf 'install.sh: %s\n' "$1" >&2
    exit "${2:-1}"
}

from='' to='' uninstall=false
while [ $# -gt 0 ]; do
    case $1 in
        --from | --to)
            case ${2:-} in '' | --*) fail "$1 needs a value. See --help." 2 ;; esac
            if [ "$1" = --from ]; then from=$2; else to=$2; fi
            shift ;;
        --from=?*) from=${1#*=} ;;
        --to=?*) to=${1#*=} ;;
        --uninstall) uninstall=true ;;
        -h | --help) usage; exit 0 ;;
        *) fail "unknown argument '$1'. See --help." 2 ;;
    esac
    shift
done
to=${to:-$HOME/.local/bin}
[ ! -d "$to/testbed" ] || fail "$to/testbed is a directory. Choose another folder with --to."

if $uninstall; then
    if [ -e "$to/testbed" ]; then
        rm -f -- "$to/testbed"
        echo "Removed $to/testbed."
    else
        echo "There is no $to/testbed. If you installed with --to, give the same folder."
    fi
    exit 0
fi

dotnet --list-sdks 2>/dev/null | grep -q '^10\.' ||
    fail "the .NET 10 SDK is missing. Install it from https://dot.net and put dotnet on the PATH."
if ! mkdir -p -- "$to" || [ ! -w "$to" ]; then
    fail "cannot write to $to. Choose another folder with --to."
fi
to=$(CDPATH='' cd -- "$to" && pwd)

work=$(mktemp -d)
staged=$to/.testbed.$$
trap 'rm -rf "$work" "$staged"' EXIT
trap 'exit 130' HUP INT TERM

if [ -n "$from" ]; then
    command -v git >/dev/null || fail "--from needs git. Install it first."
    sources=$work/sources
    git clone --quiet -- "$from" "$sources" || fail "cannot clone $from. Check the URL and your access."
else
    sources=$(dirname -- "$0")
fi
[ -f "$sources/runner/Testbed.Runner.csproj" ] ||
    fail "${from:-$sources} does not hold the sources of Testbed. Give their URL with --from."

echo "Building testbed. This takes a few minutes."
(
    CDPATH='' cd -- "$sources"
    # A new warning of a later SDK must not stop an installation.
    DOTNET_NOLOGO=1 dotnet publish runner --output "$work/out" --disable-build-servers \
        -p:RunAnalyzers=false -p:TreatWarningsAsErrors=false
) || fail "the build failed, see above. Nothing was installed."

# The rename replaces an older program in one step, also while that program runs.
cp "$work/out/testbed" "$staged"
version=$("$staged" --version) || fail "the program does not run in $to. Choose another folder with --to."
mv -f "$staged" "$to/testbed"
echo "Installed testbed $version as $to/testbed."
case :$PATH: in
    *:"$to":*) ;;
    *) echo "Add its folder to your PATH: export PATH=\"$to:\$PATH\"" ;;
esac
