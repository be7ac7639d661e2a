#!/usr/bin/env bash
# Writes the step outputs that the later steps of the action use: its ref, the URL of its
# releases, and vmreplay's cache directory, which follows Go's os.UserCacheDir.
set -euo pipefail
case $(uname -s) in
  Darwin) cache=$HOME/Library/Caches/vmreplay ;;
  *) cache=${XDG_CACHE_HOME:-$HOME/.cache}/vmreplay ;;
esac
mkdir -p "$cache"
printf 'ref=%s\nreleases=%s\ncache=%s\n' "${ACTION_REF:-}" "$RELEASES" "$cache" >>"$GITHUB_OUTPUT"
