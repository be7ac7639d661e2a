#!/usr/bin/env bash
# Writes sim/lockstep of a commit, which includes replaytest, into an empty directory as a
# module of its own, with the internal packages that it imports. That module needs only the
# standard library, so requiring it changes no other version in a go.mod. tag.sh releases it;
# without a release, use a replace directive.
# usage: hack/release/export-replaytest.sh DIR [COMMIT]
set -euo pipefail
out=${1:?usage: hack/release/export-replaytest.sh DIR [COMMIT]} commit=${2:-HEAD}
mkdir -p "$out"
out=$(cd "$out" && pwd)
if [[ -n $(ls -A "$out") ]]; then
  echo "export-replaytest.sh: expected a new or empty directory, found files in $out: remove it first, or name another" >&2
  exit 2
fi
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

sim=$(sed -n 's/^module //p' go.mod)/sim

# copy_package FROM TO writes the source of the package in the folder FROM of sim to the folder TO,
# and then that of the internal packages that it imports.
copy_package() {
  local imported
  mkdir -p "$2"
  git archive "$commit:sim/$1" -- ':(glob)*.go' ':(exclude)*_test.go' | tar -x -C "$2"
  while read -r imported; do
    local files=("$out/$imported"/*.go)
    [[ -f ${files[0]} ]] || copy_package "$imported" "$out/$imported"
  done < <(sed -n "s|^.*\"$sim/\(internal/.*\)\"\$|\1|p" "$2"/*.go)
}

copy_package lockstep "$out"
copy_package lockstep/replaytest "$out/replaytest"
if git cat-file -e "$commit:LICENSE" 2>/dev/null; then git show "$commit:LICENSE" >"$out/LICENSE"; fi
printf 'module %s/lockstep\n\ngo 1.21\n' "$sim" >"$out/go.mod"

cd "$out"
# source.go embeds the package for vmreplay itself.
rm -f source.go
# A build constraint raises the language version of its file. This keeps the module's go line
# low, so that users do not have to raise theirs.
while read -r file; do
  text=$(sed "s|\"$sim/internal/|\"$sim/lockstep/internal/|" "$file")
  first=${text%%$'\n'*}
  case $first in
  "//go:build "*go1.*) printf '%s\n' "$text" >"$file" ;;
  "//go:build "*) printf '//go:build go1.25 && (%s)%s\n' "${first#//go:build }" "${text#"$first"}" >"$file" ;;
  *) printf '//go:build go1.25\n\n%s\n' "$text" >"$file" ;;
  esac
done < <(find . -name '*.go')
