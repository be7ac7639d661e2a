#!/usr/bin/env bash
# Runs `vmreplay $RUN`, followed by each line of $ARGS as one argument, and exits with its exit code.
# Unless $SUMMARY is false, it appends the command's Markdown to the job summary, whether or not the
# command fails.
set -eo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/toolchain.sh"

# builds counts the entries of Go's build cache.
builds() { { (cache=$(go env GOCACHE) && find -H "$cache" -name '*-a') || true; } 2>/dev/null | wc -l; }

# A saved cache cannot change, so an incomplete one would keep a complete build out. Exit code 2 includes a build that
# failed, and diff builds nothing if there is nothing to compare.
before=$(builds)
trap '[[ $? == 2 || $(builds) == "$before" ]] || echo built=true >>"${GITHUB_OUTPUT:-/dev/null}"' EXIT

# The author of a pull request chooses its branch name, which a workflow may have inserted into $RUN.
for branch in "${GITHUB_HEAD_REF:-}" "${GITHUB_REF_NAME:-}"; do
  if [[ $branch == *[\$\`\;\&\|\<\>\'\"]* && $RUN == *"$branch"* ]]; then
    echo "run.sh: the input 'run' contains the branch name $branch, which bash would evaluate: pass it in the input 'args' instead" >&2
    exit 2
  fi
done

# vmreplay wraps the command, so that $RUN may use shell syntax such as quotes and globs.
vmreplay() {
  local report argument own status=0
  while IFS= read -r argument; do
    [[ -z $argument ]] || set -- "$@" "$argument"
  done <<<"${ARGS:-}"
  own=" $* "
  own="${own%% -- *} " # the rest is a wrapped command, such as gotestsum --format dots
  if [[ ($1 == diff || $1 == test && $own =~ \ --(for|budget|base)[\ =]) && ! $own =~ \ --(format|report)[\ =] ]]; then
    set -- "$1" --format summary --report github "${@:2}"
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
