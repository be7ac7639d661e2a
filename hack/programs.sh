#!/usr/bin/env bash
# Checks that the programs which the tests call are installed, so that a missing one does not show only after minutes
# of compiling. As root on Debian, it installs the missing ones. Otherwise it names them all, and exits with 1.
# usage: hack/programs.sh [PROGRAM:PACKAGE...]
# The arguments name further programs, each with its Debian package.
set -euo pipefail

needed=(
  git:git node:nodejs npm:npm curl:curl gzip:gzip tar:tar xmllint:libxml2-utils
  flock:util-linux setpriv:util-linux script:bsdutils chromium:chromium "$@"
)

# has PROGRAM reports whether a program is installed. The browser may have any of the names in hack/browser/browser.mjs.
has() {
  [[ $1 == chromium ]] || { command -v "$1" >/dev/null; return; }
  local name
  for name in "${CHROMIUM:-}" chromium chromium-browser google-chrome; do
    if command -v "$name" >/dev/null; then return; fi
  done
  return 1
}

if ! has go; then
  echo "expected the go command on the PATH, found none: install the Go release that go.mod names, or a later one" >&2
  exit 1
fi

programs=() packages=()
for entry in "${needed[@]}"; do
  has "${entry%:*}" && continue
  programs+=("${entry%:*}") packages+=("${entry#*:}")
  if [[ $entry == chromium:* ]]; then packages+=(fonts-dejavu-core); fi
done
((${#programs[@]})) || exit 0

if [[ $(id -u) != 0 ]] || ! has apt-get; then
  echo "the tests need programs that are not on the PATH: ${programs[*]}" >&2
  echo "install the Debian packages ${packages[*]}, or their equivalents" >&2
  if [[ " ${programs[*]} " == *" chromium "* ]]; then echo "if Chromium or Chrome is installed elsewhere, set CHROMIUM to its path" >&2; fi
  exit 1
fi
echo "installing ${packages[*]}, which the tests need" >&2
export DEBIAN_FRONTEND=noninteractive
apt-get update -q
apt-get install -y -q --no-install-recommends "${packages[@]}"
