#!/usr/bin/env bash
# Builds fixtures/webapp before the bats tests begin. With empty caches, that compiles Kubernetes' client libraries for the
# patched runtime, which takes minutes. Two files of tests that need them at the same time would each compile them.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

builds=$(hack/shared-builds.sh) cache=$(mktemp -d)
trap 'rm -r "$cache"' EXIT
mkdir "$cache/vmreplay"
ln -s "$builds" "$cache/vmreplay/gate"
# A run that fails is left to webapp.bats, which says more about it.
GOCACHE=$(go env GOCACHE) XDG_CACHE_HOME=$cache bin/vmreplay run fixtures/webapp/scenarios/conflict-returns-nil.yaml \
  --trees fixtures/webapp/test/trees.yaml --tree correct --quiet >/dev/null || [[ $? == 1 ]]
