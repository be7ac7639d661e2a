#!/usr/bin/env bash
# Runs the quick checks before a push; `make check` calls it. With warm caches it takes two
# minutes on two cores. It ends with a list of what only `.ci/run` checks.
# usage: hack/check.sh LINTER BUILD_TAGS
set -euo pipefail
linter=$(realpath "$1") tags=$2
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# Packages whose tests compile other trees, run searches, or run every scenario.
slow='/(scenarios|sim/internal/search/faults|sim/packs|sim/packs/mutants|sim/tree|sim/internal/(util/compat|util/layout|history/pipeline|command)|sim/cmd/.*)$'

step() { printf '\n== %s\n' "$*"; }

# The Go files that changed since the branch left main, committed or not.
base=$(git merge-base HEAD origin/main 2>/dev/null || git merge-base HEAD main 2>/dev/null || git rev-parse HEAD)
mapfile -t files < <({
  git diff --name-only --diff-filter=d "$base" -- '*.go'
  git ls-files --others --exclude-standard -- '*.go'
} | sort -u)
# Leave out directories that belong to other modules: the linter cannot load them.
mapfile -t packages < <(comm -12 \
  <(printf '%s\n' "${files[@]}" | sed -nE 's|/[^/]*$||p' | sort -u) \
  <(go list -f '{{.Dir}}' ./... | sed "s|^$PWD/||" | sort))

step "format of ${#files[@]} changed files"
if ((${#files[@]})); then
  unformatted=$(gofmt -l "${files[@]}")
  [[ -z $unformatted ]] || { printf 'run make fmt for:\n%s\n' "$unformatted"; exit 1; }
fi

step "go vet ./..."
go vet -tags "$tags" ./...

step "lint of ${#packages[@]} changed packages"
((${#packages[@]} == 0)) || "$linter" run "${packages[@]/#/./}"

step "unit tests"
go list ./... | grep -vE "$slow" | xargs go test -short -tags "$tags"

step "one scenario per pack"
scenarios=()
for pack in scenarios/*/; do
  all=("$pack"*.yaml)
  scenarios+=("${all[0]}")
done
bin/vmreplay run --quiet "${scenarios[@]}"

step "checked by .ci/run only"
echo "conformance, the race detector, lint of unchanged packages, the command line and the HTML report (bats), and the tests of:"
go list ./... | grep -E "$slow" | sed 's|^[^/]*/[^/]*/[^/]*/|  |'
