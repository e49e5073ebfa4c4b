#!/bin/sh
# Builds and installs the testbed program as one file, or the NuGet packages. Building needs the .NET 11 SDK.
set -eu

usage() {
    cat <<'END'
Usage: sh install.sh [--packages] [--from GIT_URL | --archive PATH] [--to DIR] [--uninstall]

  --packages      Installs the NuGet packages instead of the program. Makes their folder your
                  package source "testbed", and installs the template testbed-tests.
  --from GIT_URL  Builds a clone of this repository. Default: the checkout that holds this script.
  --archive PATH  Installs a release's archive, which needs no .NET. PATH is the file, or the folder of
                  the release. Default: the folder of this script, if it holds a release.
  --to DIR        Installs into DIR. Default: ~/.local/bin, or ~/.local/share/testbed/packages.
  --uninstall     Removes the program, or the packages with source and template. Data directories stay.

Run it again to upgrade.
END
}

fail() {
    printf 'install.sh: %s\n' "$1" >&2
    exit "${2:-1}"
}

# In a folder with a NuGet.config, dotnet would change that file instead of the user's.
user_dotnet() (
    cd / && dotnet "$@"
)

# Each step fails if there is nothing to remove.
unregister() {
    user_dotnet nuget remove source testbed || true
    user_dotnet new uninstall Testbed.Templates || true
} >/dev/null 2>&1

# All projects share one compiler process, which has a name of its own. So this ends no other build's compiler.
stop_compiler() (
    [ -n "$compiler" ] && CDPATH='' cd -- "$sources" &&
        roslyn=$(dotnet msbuild runner -nodeReuse:false -getProperty:RoslynTargetsPath) &&
        dotnet exec "$roslyn/bincore/VBCSCompiler.dll" "-pipename:$compiler" -shutdown
) >/dev/null 2>&1

build() {
    echo "Building Testbed. This takes a few minutes."
    compiler=testbed-install-$$
    (
        CDPATH='' cd -- "$sources"
        # A new warning of a later SDK must not stop an installation.
        dotnet "$@" -p:RunAnalyzers=false -p:TreatWarningsAsErrors=false -nodeReuse:false \
            -p:UseRazorBuildServer=false -p:SharedCompilationId="$compiler"
    ) || fail "the build failed, see above. Nothing was installed."
}

# Prints the name that releases have for this machine.
platform() {
    uname -sm | sed 's/Linux /linux-/; s/Darwin /osx-/; s/x86_64/x64/; s/aarch64/arm64/'
}

verify() {
    sums=$(dirname -- "$1")/SHA256SUMS
    if [ ! -f "$sums" ]; then
        echo "There is no $sums, so the checksum of $1 is not checked." >&2
        return
    fi
    sum=$(if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi <"$1")
    grep -q "^${sum%% *} " "$sums" || fail "the checksum of $1 is not in $sums. Get both files again."
}

unpack() {
    if [ -d "$archive" ]; then set -- "$archive"/testbed-*-"$(platform)".tar.xz; else set -- "$archive"; fi
    [ $# = 1 ] || fail "$archive has several versions. Give one file to --archive."
    [ -f "$1" ] || fail "there is no file $1. Give --archive the archive for $(platform), or build a checkout."
    verify "$1"
    tar -xJf - -C "$work" <"$1" || fail "cannot unpack $1. It must be a release's .tar.xz, and tar needs xz."
    mv "$work"/testbed-*-"$(platform)" "$work/out" 2>/dev/null || fail "$1 is not the archive for $(platform)."
}

copy_packages() {
    set -- "$archive"/Testbed.Templates.*.nupkg
    if [ $# != 1 ] || [ ! -f "$1" ]; then
        fail "with --packages, --archive needs a folder with the NuGet packages of one release."
    fi
    mkdir "$work/out"
    for package in "$archive"/[Tt]estbed.*.nupkg; do
        verify "$package"
        cp -- "$package" "$work/out"
    done
}

from='' archive='' to='' compiler='' uninstall=false packages=false
while [ $# -gt 0 ]; do
    case $1 in
        --from | --to | --archive)
            case ${2:-} in '' | --*) fail "$1 needs a value. See --help." 2 ;; esac
            case $1 in --from) from=$2 ;; --to) to=$2 ;; *) archive=$2 ;; esac
            shift ;;
        --from=?*) from=${1#*=} ;;
        --archive=?*) archive=${1#*=} ;;
        --to=?*) to=${1#*=} ;;
        --packages) packages=true ;;
        --uninstall) uninstall=true ;;
        -h | --help) usage; exit 0 ;;
        *) fail "unknown argument '$1'. See --help." 2 ;;
    esac
    shift
done
[ -z "$from" ] || [ -z "$archive" ] || fail "give either --from or --archive." 2
if [ -z "$from$archive" ] && [ -f "$(dirname -- "$0")/SHA256SUMS" ]; then
    archive=$(dirname -- "$0")
fi
if $packages; then
    to=${to:-$HOME/.local/share/testbed/packages}
else
    to=${to:-$HOME/.local/bin}
    [ ! -d "$to/testbed" ] || fail "$to/testbed is a directory. Choose another folder with --to."
fi
export DOTNET_NOLOGO=1

if $uninstall && $packages; then
    command -v dotnet >/dev/null || fail "removing the package source needs dotnet. Put it on the PATH."
    unregister
    rm -f -- "$to"/[Tt]estbed.*.nupkg
    echo "Removed the source testbed, the template, and Testbed's packages in $to."
    exit 0
elif $uninstall; then
    if [ -e "$to/testbed" ]; then
        rm -f -- "$to/testbed"
        echo "Removed $to/testbed."
    else
        echo "There is no $to/testbed. If you installed with --to, give the same folder."
    fi
    exit 0
fi

if [ -z "$archive" ] || $packages; then
    dotnet --list-sdks 2>/dev/null | grep -q '^11\.' ||
        fail "the .NET 11 SDK is missing. Install it from https://dot.net and put dotnet on the PATH."
fi
if ! mkdir -p -- "$to" || [ ! -w "$to" ]; then
    fail "cannot write to $to. Choose another folder with --to."
fi
to=$(CDPATH='' cd -- "$to" && pwd)

work=$(mktemp -d)
staged=$to/.testbed.$$
trap 'stop_compiler || true; rm -rf "$work" "$staged"' EXIT
trap 'exit 130' HUP INT TERM

if [ -n "$from" ]; then
    command -v git >/dev/null || fail "--from needs git. Install it first."
    sources=$work/sources
    git clone --quiet -- "$from" "$sources" || fail "cannot clone $from. Check the URL and your access."
else
    sources=$(dirname -- "$0")
fi
[ -n "$archive" ] || [ -f "$sources/runner/Testbed.Runner.csproj" ] ||
    fail "${from:-$sources} does not hold the sources of Testbed. Give their URL with --from."

if $packages; then
    if [ -n "$archive" ]; then copy_packages; else build pack Testbed.sln --output "$work/out"; fi
    cp "$work"/out/*.nupkg "$to"    # older versions stay for the projects that name them
    template=$(basename "$work"/out/Testbed.Templates.*.nupkg .nupkg)
    unregister
    user_dotnet nuget add source "$to" --name testbed || fail "cannot make $to a package source, see above."
    user_dotnet new install "$to/$template.nupkg" || fail "cannot install the template, see above."
    echo "Installed version ${template#Testbed.Templates.} of the packages in $to."
    echo "Create a test project with: dotnet new testbed-tests -o MyTests"
    exit 0
fi

if [ -n "$archive" ]; then unpack; else build publish runner --output "$work/out"; fi

# The rename replaces an older program in one step, also while that program runs.
cp "$work/out/testbed" "$staged"
version=$("$staged" --version) || fail "the program does not run in $to. Choose another folder with --to${archive:+, or build it here}."
mv -f "$staged" "$to/testbed"
echo "Installed testbed $version as $to/testbed."
case :$PATH: in
    *:"$to":*) ;;
    *) echo "Add its folder to your PATH: export PATH=\"$to:\$PATH\"" ;;
esac
