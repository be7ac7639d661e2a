#!/usr/bin/env bash
# Runs `vmreplay $RUN` and exits with its exit code. Unless $SUMMARY is false, it appends the
# command's Markdown to the job summary, whether or not the command fails.
set -eo pipefail

# vmreplay wraps the command, so that $RUN may use shell syntax such as quotes and globs.
vmreplay() {
  local report status=0
  if [[ $1 == diff && ! " $* " =~ \ --(format|report)[\ =] ]]; then
    set -- diff --format summary --report github "${@:2}"
  fi
  if [[ ${SUMMARY:-true} == false || -z ${GITHUB_STEP_SUMMARY:-} ]]; then
    command vmreplay "$@"
  elif [[ " $* " =~ \ --format[\ =](summary|markdown)\  ]]; then
    command vmreplay "$@" | tee -a "$GITHUB_STEP_SUMMARY"
  elif [[ $1 == run ]]; then
    report=$(mktemp)
    command vmreplay run --report "markdown=$report" "${@:2}" || status=$?
    cat "$report" >>"$GITHUB_STEP_SUMMARY"
    rm "$report"
    return "$status"
  else
    command vmreplay "$@"
  fi
}

eval "vmreplay $RUN"
