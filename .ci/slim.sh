#!/usr/bin/env bash
# Runs the program of a release in a minimal Debian root, which has neither OpenSSL nor ICU.
# Usage: slim.sh RELEASE. It needs root, mmdebstrap and curl, and takes Debian's packages from this machine's sources.
set -euo pipefail
release=$(realpath "$1")
root=$(mktemp -d)
trap 'rm -rf --one-file-system "$root"' EXIT

# shellcheck disable=SC1091
mmdebstrap --quiet --variant=essential --include=libstdc++6 "$(. /etc/os-release && echo "${SUITE:-$VERSION_CODENAME}")" "$root"
[[ -z $(find "$root" -name 'libssl.so*') ]] || { echo "this root has OpenSSL, so it shows nothing" >&2; exit 1; }
tar -xf "$release"/testbed-*-linux-"$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')".tar.xz -C "$root" --strip-components=1

# inside COMMAND...: the mounts end with the command.
inside() {
    unshare --mount --root="$root" --mount-proc env -i PATH=/:/usr/bin "$@"
}

route() {
    curl --silent --show-error --fail-with-body --noproxy '*' "$url/$1" "${@:2}"
}

coproc cluster { inside testbed test-cluster --while-input --brokers 3 --sasl SCRAM-SHA-512 --user ada=secret; }
read -r description <&"${cluster[0]}"
url=$(grep -oP '"controlUrl":"\K[^"]+' <<<"$description")
route schemas -d '{"subject": "counts-value", "schema": "\"int\""}'
route topics/counts/records -d '{"records": [{"value": 7}], "withSchema": true}'
route topics/counts/records | grep '"value":"7"'
route console --location >/dev/null

cat >"$root/login" <<'END'
security.protocol=SASL_PLAINTEXT
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="ada" password="secret";
END
servers=$(grep -oP '"bootstrapServers":"\K[^"]+' <<<"$description")
inside testbed topics --list --bootstrap-server "$servers" --command-config /login | grep counts
eval "exec ${cluster[1]}>&-"
wait

{ inside testbed test-cluster --tls 2>&1 || true; } | grep 'TLS needs OpenSSL'
echo "The program runs in a minimal root."
