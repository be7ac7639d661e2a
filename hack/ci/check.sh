#!/usr/bin/env bash
# Checks what has changed since the branch left main, committed or not; `make check` calls it.
# usage: hack/ci/check.sh LINTER [GO_TEST_FLAG...]
set -euo pipefail
linter=$(realpath "$1")
shift
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

step() { printf '\n== %s\n' "$*"; }

base=${BASE:-$(git merge-base HEAD origin/main 2>/dev/null || git merge-base HEAD main 2>/dev/null || git rev-parse HEAD)}
added=$(git ls-files --others --exclude-standard)
edited=$(git diff --name-only --no-renames --diff-filter=d "$base" --)
deleted=$(git diff --name-only --no-renames --diff-filter=D "$base" --)
# The bash of macOS (3.2) has no mapfile.
files=() packages=()
while IFS= read -r file; do files+=("$file"); done < <(printf '%s\n' "$added" "$edited" | grep '\.go$')
changed=$(printf '%s\n' "$added" "$edited" "$deleted" | hack/ci/changed-packages.sh)
while IFS= read -r package; do packages+=("$package"); done < <(grep . <<<"$changed")

step "format of ${#files[@]} changed files"
if ((${#files[@]})); then
  unformatted=$(gofmt -l "${files[@]}")
  [[ -z $unformatted ]] || { printf 'run make fmt for:\n%s\n' "$unformatted"; exit 1; }
fi

step "lint, go vet and short tests of ${#packages[@]} changed packages"
if ((${#packages[@]})); then
  "$linter" run "${packages[@]}"
  go test -short -vet=off "$@" "${packages[@]}"
fi

step "one scenario per pack"
scenarios=()
for pack in scenarios/*/; do
  all=("$pack"*.yaml)
  scenarios+=("${all[0]}")
done
bin/vmreplay run --quiet "${scenarios[@]}"

step "checked by .ci/run only"
echo "the other packages, the tests that build operators, the bats tests, the race detector and conformance"
