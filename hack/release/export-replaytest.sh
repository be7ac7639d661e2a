#!/usr/bin/env bash
# Writes sim/lockstep of a commit, which includes replaytest, into an empty directory as a
# module of its own. That module needs only the standard library, so requiring it changes no
# other version in a go.mod. tag.sh releases it; without a release, use a replace directive.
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

git archive "$commit:sim/lockstep" | tar -x -C "$out"
if git cat-file -e "$commit:LICENSE" 2>/dev/null; then git show "$commit:LICENSE" >"$out/LICENSE"; fi
printf 'module %s/sim/lockstep\n\ngo 1.21\n' "$(sed -n 's/^module //p' go.mod)" >"$out/go.mod"

cd "$out"
# source.go embeds the package for vmreplay itself.
rm -f source.go
find . -name '*_test.go' -delete
# A build constraint raises the language version of its file. This keeps the module's go line
# low, so that users do not have to raise theirs.
while read -r file; do
  text=$(cat "$file")
  first=${text%%$'\n'*}
  case $first in
  "//go:build "*go1.*) ;;
  "//go:build "*) printf '//go:build go1.25 && (%s)%s\n' "${first#//go:build }" "${text#"$first"}" >"$file" ;;
  *) printf '//go:build go1.25\n\n%s\n' "$text" >"$file" ;;
  esac
done < <(find . -name '*.go')
