#!/usr/bin/env bash
# Prints the folder in which the Go tests and the bats tests keep the operators that they build.
# Linking one takes up to ten seconds, so the folder outlasts a test run and a checkout.
set -euo pipefail

builds=${XDG_CACHE_HOME:-$HOME/.cache}/vmreplay-tests/builds
mkdir -p "$builds"
echo "$builds"
