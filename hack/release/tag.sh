#!/usr/bin/env bash
# Tags a commit as a release. VERSION is the root module, with the vmreplay command.
# sim/lockstep/VERSION is the module that users import in tests: see export-replaytest.sh. Its
# go.mod exists only in that tag; the checkout is a single module.
# usage: hack/release/tag.sh VERSION [COMMIT]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

version=${1:?usage: hack/release/tag.sh VERSION [COMMIT]}
commit=$(git rev-parse "${2:-HEAD}^{commit}")
dir=sim/lockstep
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
hack/release/export-replaytest.sh "$work/tree/$dir" "$commit"

# Build the second tag's commit in a temporary index, which leaves the checkout unchanged.
export GIT_INDEX_FILE=$work/index
git read-tree "$commit"
git --git-dir="$(git rev-parse --absolute-git-dir)" --work-tree=. -C "$work/tree" add --all --force -- "$dir"
module_commit=$(git commit-tree -p "$commit" -m "Release $dir $version" "$(git write-tree)")

git tag "$version" "$commit"
git tag "$dir/$version" "$module_commit"
echo "tagged $version and $dir/$version; to publish them: git push origin $version $dir/$version"
