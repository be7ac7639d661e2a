#!/usr/bin/env bash
# Prints the path of the OVN northbound schema, for a real ovsdb-server. If either is missing and
# the script runs as root with apt-get, it gets them from Debian's packages. The package with the
# schema would start daemons, so the script only extracts that file.
set -euo pipefail
schema=/usr/share/ovn/ovn-nb.ovsschema
cache=${XDG_CACHE_HOME:-$HOME/.cache}/vmreplay/ovn
has_server() { PATH=$PATH:/usr/sbin type -P ovsdb-server ovsdb-tool >/dev/null; }

if has_server; then
  for file in "$schema" "$cache/ovn-nb.ovsschema"; do
    [[ -f $file ]] && echo "$file" && exit
  done
fi
if [[ $(id -u) != 0 ]] || ! command -v apt-get >/dev/null; then
  echo "cannot run the OVN northbound database: expected ovsdb-server, ovsdb-tool and $schema;" >&2
  echo "install them with: apt-get install openvswitch-common ovn-central" >&2
  exit 1
fi
if ! has_server; then
  apt-get install --yes --no-install-recommends openvswitch-common >&2 ||
    { apt-get update >&2 && apt-get install --yes --no-install-recommends openvswitch-common >&2; }
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# apt-get downloads as an unprivileged user, which needs write access.
chmod 777 "$work"
(cd "$work" && apt-get download ovn-central >&2 && dpkg-deb --extract ovn-central_*.deb .)
mkdir -p "$cache"
cp "$work$schema" "$cache/ovn-nb.ovsschema"
echo "$cache/ovn-nb.ovsschema"
