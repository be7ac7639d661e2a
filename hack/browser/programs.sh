#!/usr/bin/env bash
# Checks that Chromium and xmllint are installed. As root on Debian, it installs missing ones.
set -euo pipefail
missing=()
for program in "${CHROMIUM:-}" /usr/bin/chromium /usr/bin/chromium-browser /usr/bin/google-chrome; do
  if [[ -n $program && -x $program ]]; then chromium=$program; fi
done
[[ -n ${chromium:-} ]] || missing+=(chromium fonts-dejavu-core)
command -v xmllint >/dev/null || missing+=(libxml2-utils)
if [[ ${#missing[@]} -eq 0 ]]; then exit 0; fi
if [[ $(id -u) -ne 0 ]] || ! command -v apt-get >/dev/null; then
  echo "programs.sh: Chromium or xmllint is missing: install the Debian packages ${missing[*]} or their equivalents, or set CHROMIUM to the path of a browser" >&2
  exit 1
fi
export DEBIAN_FRONTEND=noninteractive
apt-get update -q
apt-get install -y -q --no-install-recommends "${missing[@]}"
