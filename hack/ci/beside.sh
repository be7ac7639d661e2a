#!/usr/bin/env bash
# Makes a target while a command runs, so that no core idles when one of them waits. The output is not mixed: that of the
# command comes first. Both run to their end, and the script fails if either does.
# bin/vmreplay must be built already. It is not built again, because the command may be running it.
# usage: hack/ci/beside.sh TARGET COMMAND...
set -euo pipefail
target=${1:?usage: hack/ci/beside.sh TARGET COMMAND...}
shift

log=.cache/results/$target.out
mkdir -p "${log%/*}"
: >"$log"

# With job control, make gets a process group that can be stopped as a whole, and does not ignore SIGINT, which tests send.
set -m
make --no-print-directory --assume-old=build "$target" >>"$log" 2>&1 </dev/null &
background=$!
set +m
trap 'kill -- "-$background" 2>/dev/null' EXIT

failed=()
"$@" || failed+=("$*")
tail --lines=+1 --follow --sleep-interval=0.2 --pid="$background" "$log" || unfollowed=1 # only GNU tail has --pid
wait "$background" || failed+=("make $target")
[[ -z ${unfollowed:-} ]] || cat "$log"
trap - EXIT

if ((${#failed[@]})); then
  printf 'failed: %s\n' "${failed[@]}" >&2
  exit 1
fi
