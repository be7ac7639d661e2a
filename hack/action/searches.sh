#!/usr/bin/env bash
# Writes the step outputs "prefix" and "key" for the memory of searches, or nothing if the command keeps none.
#
# A saved cache cannot change, so each search saves under a new key, and the next restores the latest key with the prefix.
# That prefix has only $SCOPE, because a memory survives other code, other flags and another vmreplay.
set -euo pipefail
own=" $(tr '\n' ' ' <<<"$RUN ${ARGS:-}")"
own="${own%% -- *} " # the rest is a wrapped command
[[ $own =~ ^\ +test\  && $own =~ \ --for[\ =] && ! $own =~ \ --(budget|base)[\ =] ]] || exit 0

prefix=vmreplay-searches-$(cksum <<<"$SCOPE" | tr ' ' -)-
printf 'prefix=%s\nkey=%s\n' "$prefix" "$prefix$GITHUB_RUN_ID-$GITHUB_RUN_ATTEMPT-$RANDOM" >>"$GITHUB_OUTPUT"
