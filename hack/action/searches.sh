#!/usr/bin/env bash
# Writes the step outputs "prefix" and "key" for the memory of searches, or nothing if the command uses none. It adds "save" if
# the command's memory is to be kept.
#
# A saved cache cannot change, so each search saves under a new key, and the next restores the latest key with the prefix.
# That prefix has only $FOLDER and $SCOPE, because a memory survives other code, other flags and another vmreplay.
# A gate with --base only reads. It takes the latest memory of any job in $FOLDER, such as that of the night.
set -euo pipefail
own=" $(tr '\n' ' ' <<<"$RUN ${ARGS:-}")"
own="${own%% -- *} " # the rest is a wrapped command
[[ $own =~ ^\ +test\  && $own =~ \ --(for|base)[\ =] && ! $own =~ \ --budget[\ =] ]] || exit 0

prefix=vmreplay-searches-$(cksum <<<"${FOLDER:-.}" | tr ' ' -)-
if [[ ! $own =~ \ --base[\ =] ]]; then
  prefix+=$(cksum <<<"$SCOPE" | tr ' ' -)-
  echo save=true >>"$GITHUB_OUTPUT"
fi
printf 'prefix=%s\nkey=%s\n' "$prefix" "$prefix$GITHUB_RUN_ID-$GITHUB_RUN_ATTEMPT-$RANDOM" >>"$GITHUB_OUTPUT"
