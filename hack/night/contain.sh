#!/usr/bin/env bash
# Runs a command. When the command ends, or this script gets a signal, it ends every process that the command has started.
# usage: hack/night/contain.sh COMMAND...
# Servers and tests start process groups of their own, and an orphan has no parent that would lead to it. So the script
# knows its processes by a variable that they inherit. A server without an environment dies with the vmreplay that started it.
set -euo pipefail

mark=CONTAINED_BY_$$_$RANDOM=true

# marked prints the IDs of the processes that have the variable.
marked() { { grep -lsxzF "$mark" /proc/[0-9]*/environ || true; } | cut -d/ -f3; }

# SIGTERM lets vmreplay and bats remove their files. A process that takes more than ten seconds is killed.
end_marked() {
  trap '' HUP INT TERM
  local pids signal=TERM deadline=$((SECONDS + 10))
  while mapfile -t pids < <(marked) && ((${#pids[@]})); do
    ((SECONDS < deadline)) || signal=KILL
    kill -s "$signal" "${pids[@]}" 2>/dev/null || true # a process may have ended meanwhile
    signal=0
    sleep 0.1
  done
}

trap end_marked EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM

# bash runs a trap at once only during `wait`. A background job ignores SIGINT unless env resets that, and tests send it.
env --default-signal=INT,QUIT "$mark" "$@" &
wait $!
