#!/usr/bin/env bash
# Records the files that a release writes, for the compatibility tests. The release's
# own code writes all results, and runs every step of a test script as it is recorded.
# docs/contributing/compatibility.md#recording-a-release has the whole procedure. Needs git, jq and unzip.
# usage: hack/release/record.sh BINARY CHECKOUT OUT [PART...]
# A PART is the NAME of a function record_NAME in the folder parts. The default is all of
# them, but a release needs only the scripts whose formats it has added or changed.
set -euo pipefail
if [[ $# -lt 3 ]]; then
  echo "usage: record.sh BINARY CHECKOUT OUT [PART...]" >&2
  exit 2
fi
binary=$(realpath "$1") checkout=$(realpath "$2")
mkdir -p "$3"
out=$(realpath "$3")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
GOCACHE=$(go env GOCACHE) # it must not follow XDG_CACHE_HOME
export GOCACHE XDG_CACHE_HOME=$work/user-cache # the user's saved findings must not affect the record

vmreplay() { "$binary" "$@"; }

# Every test run repeats the searches of an operator, so they are the smallest that find its bug.
small=(--budget 2 --histories 0 --jobs 1)
# A jq filter for such a search's reports. Later releases may generate other scenarios.
with_findings='map(select(.findings != []))'
# A suite's clock would otherwise start today.
fixed_date=--date=2026-05-01

# exits CODE COMMAND... runs a command that must end with this exit code.
exits() {
  local code=0
  "${@:2}" || code=$?
  ((code == $1)) || { echo "${*:2}: expected exit code $1, found $code" >&2; exit 1; }
}

# begin NAME starts the test script NAME.txtar, in an empty directory.
begin() {
  script=$out/$1.txtar
  : >"$script"
  mkdir "$work/$1"
  cd "$work/$1"
}

# line TEXT adds a line to the test script.
line() { echo "$*" >>"$script"; }

# step CODE ARG... runs vmreplay, and adds the same call to the test script.
step() {
  line "exits $1 vmreplay ${*:2}"
  (exits "$1" vmreplay "${@:2}") >"$work/stdout" 2>"$work/stderr" || { cat "$work/stderr" >&2; exit 1; }
}

# prints STREAM TEXT checks that the last step has written a text to stdout or stderr, now and in the test script.
prints() {
  line "$1 '$2'"
  grep -qF -- "$2" "$work/$1" || { echo "expected $2 on $1, found: $(<"$work/$1")" >&2; exit 1; }
}

# both COMMAND... runs a program, now and in the test script.
both() {
  line "exec $*"
  "$@"
}

# variable NAME=VALUE sets an environment variable, now and in the test script.
variable() {
  line "env $1"
  export "$1"
}

# report FILE [FILTER] saves the JSON of the last step, or the part that a jq filter selects. The
# test script compares its own output with it.
report() {
  jq -c "${2:-.}" "$work/stdout" >"$1"
  line "extends stdout $1"
}

# outcomes makes the test script expect each value of a field "outcome" in the JSON of the last step.
outcomes() {
  local value
  for value in $(jq '[.. | .outcome? | strings] | unique[]' "$work/stdout"); do
    line "stdout '\"outcome\": *$value'"
  done
}

# finish PATH... appends files and directories to the test script. In their text, $root or else "."
# stands for the working directory.
finish() {
  local file
  for file in $(find "$@" -type f | LC_ALL=C sort); do
    printf -- '-- %s --\n%s\n' "${file#./}" "$(sed "s|$PWD|${root:-.}|g" "$file")" >>"$script"
  done
}

# baseline REPORT prints a baseline with all findings of a search.
baseline() {
  printf 'apiVersion: vmreplay/v1alpha1\nkind: Baseline\ncauses:\n'
  jq -r '.[] | . as $r | .findings[] |
    "  - {id: \(.id), scenario: \($r.scenario), budget: \($r.budget), reason: known bug, owner: maintainers}"' "$1"
}

# enter DIR and leave change into a new directory and back, now and in the test script.
enter() {
  line "mkdir $1"
  line "cd $1"
  mkdir "$1"
  cd "$1"
}

leave() {
  line "cd .."
  cd ..
}

# operator copies fixtures/examples/operator into the directory, now and in the test script.
operator() {
  cp -r "$checkout/fixtures/examples/operator/." .
  line "checkout fixtures/examples/operator"
}

# store copies fixtures/examples/store into the directory, now and in the test script.
store() {
  cp -r "$checkout/fixtures/examples/store/." .
  line "checkout fixtures/examples/store"
}

# repository makes the directory a git repository with one commit, now and in the test script. The
# same files give the same commit on every machine.
repository() {
  local role variables=(GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1)
  for role in AUTHOR COMMITTER; do
    variables+=("GIT_${role}_NAME=test" "GIT_${role}_EMAIL=test@example.com" "GIT_${role}_DATE=2026-01-01T00:00:00Z")
  done
  export "${variables[@]}"
  line "env ${variables[*]}"
  both git init --quiet --object-format=sha1 --initial-branch=main
  both git add .
  both git commit --quiet --message first
}

for file in "$(dirname "${BASH_SOURCE[0]}")"/parts/*.sh; do
  source "$file"
done

parts=("${@:4}")
((${#parts[@]} > 0)) || mapfile -t parts < <(compgen -A function record_ | sed 's/^record_//')
for part in "${parts[@]}"; do
  ("record_$part")
done
