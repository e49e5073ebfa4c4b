#!/usr/bin/env bash
# stand-in.sh FOLDER [ARGUMENT...]: runs .ci/run in FOLDER, with stand-ins for dotnet, install.sh and the installers.
# Each stand-in adds a line to FOLDER/calls. FAILING names a step that ends with 1, and CHANGED a changed file.
set -euo pipefail
root=$(cd "$(dirname "$0")/../../.." && pwd)
cd "$1"
mkdir .ci tests bin
cp "$root"/.ci/{run,budgets.py,timed.py,slowest.py,verdict.sh} .ci
cp "$root"/tests/*.slnf tests
printf '#!/bin/sh\nexec "%s"\n' "$root/.ci/affected.py" >.ci/affected.py

cat >.ci/setup.sh <<'END'
retry() { "$@"; }
install_all() { :; }
install_node_client() { :; }
build_workers() { :; }
git() { case $* in rev-parse*) echo commit ;; *diff*) echo "$CHANGED" ;; esac; }
END

cat >install.sh <<'END'
mkdir -p artifacts/installed
printf '#!/bin/sh\n' >artifacts/installed/testbed
chmod +x artifacts/installed/testbed
echo install >>calls
END

cat >bin/dotnet <<'END'
#!/usr/bin/env bash
name=$1 projects=''
if [[ $1 == test ]]; then
    name=${4#tests/} projects=${4#tests/}
    [[ $name != Quick.slnf ]] || name=$6 projects='Engine Sim'
fi
ignored=$(awk '/^SigIgn/ { print $2 }' /proc/$$/status)
facts="nice=$(($(nice) - FIRST_NICE)) ignoresInterrupt=$((0x$ignored >> 1 & 1)) program=${TESTED_PROGRAM##*/}"
echo "$name $facts ${*:5}" >>calls

# These three end only if they run at the same time.
if [[ -z ${CHANGED:-} && ' Interop Runner Set!=Slow ' == *" $name "* ]]; then
    until (($(grep -cE '^(Interop|Runner|Set!=Slow) ' calls) == 3)); do sleep 0.05; done
fi
[[ $name != "${FAILING:-}" ]] || { printf 'half a line'; exit 1; }
for project in $projects; do
    echo "Passed!  - Failed: 0, Passed: 1, Skipped: 0, Total: 1, Duration: 1 s - Testbed.Tests.$project.dll (net11.0)"
done
END

chmod +x bin/dotnet .ci/affected.py
unset TESTED_PROGRAM
FIRST_NICE=$(nice) PATH=$PWD/bin:$PATH exec .ci/run "${@:2}"
