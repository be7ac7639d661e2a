#!/usr/bin/env bash
# Checks that the programs which the tests call are installed, so that a missing one does not show only after minutes
# of compiling. As root on Debian, it installs the missing ones. Otherwise it names them all, and exits with 1.
# usage: hack/ci/programs.sh [tests] [PROGRAM:PACKAGE...]
# "tests" stands for the programs of `make test`. Each other argument names a program and its Debian package.
set -euo pipefail

needed=("$@")
if [[ ${1:-} == tests ]]; then
  needed=(
    git:git node:nodejs npm:npm curl:curl gzip:gzip tar:tar xmllint:libxml2-utils
    flock:util-linux setpriv:util-linux script:bsdutils pgrep:procps chromium:chromium "${@:2}"
  )
fi

# has PROGRAM reports whether a program is installed. It looks for the browser as hack/browser/browser.mjs does.
has() {
  case $1 in
  chromium) [[ -x ${CHROMIUM:-} ]] || type -P chromium || type -P chromium-browser || type -P google-chrome ;;
  *) type -P "$1" ;;
  esac >/dev/null
}

# check_node fails if the tests need node, and it is older than the release that their package.json files require.
check_node() {
  [[ " ${needed[*]} " == *" node:"* ]] || return 0
  local version
  version=$(node --version)
  if [[ $version =~ ^v([0-9]+) ]] && ((BASH_REMATCH[1] < 26)); then
    echo "expected node 26 or later, found $version: install a newer one, for example from nodejs.org" >&2
    return 1
  fi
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
if ((${#programs[@]} == 0)); then
  check_node
  exit
fi

if [[ $(id -u) != 0 ]] || ! has apt-get; then
  echo "the tests need programs that are not on the PATH: ${programs[*]}" >&2
  echo "install the Debian packages ${packages[*]}, or their equivalents" >&2
  if [[ " ${programs[*]} " == *" chromium "* ]]; then echo "if Chromium or Chrome is installed elsewhere, set CHROMIUM to its full path${CHROMIUM:+; $CHROMIUM is not a program}" >&2; fi
  exit 1
fi
echo "installing ${packages[*]}, which the tests need" >&2
export DEBIAN_FRONTEND=noninteractive
apt-get update -q
apt-get install -y -q --no-install-recommends "${packages[@]}"
check_node
