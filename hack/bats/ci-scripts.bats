# The scripts of the GitHub action, of the workflow that init writes and of the Kubernetes example, with fakes of the
# programs that they call.
# release.bats and docs.bats run the action with the real vmreplay.

setup() {
  load helpers
  cd "$BATS_TEST_TMPDIR"
  mkdir fakes
  PATH=$PWD/fakes:$PATH
  export GITHUB_OUTPUT=$PWD/output GITHUB_PATH=$PWD/path GITHUB_STEP_SUMMARY=$PWD/summary.md
  unset GITHUB_HEAD_REF GITHUB_REF_NAME
}

# fake NAME SCRIPT puts a command on the PATH.
fake() {
  printf '#!/bin/sh\n%s\n' "$2" >"fakes/$1"
  chmod +x "fakes/$1"
}

# step SCRIPT [VARIABLE=VALUE...] runs a script of the action, with empty step outputs.
step() {
  : >"$GITHUB_OUTPUT"
  run --separate-stderr env "${@:2}" "$checkout/hack/action/$1"
}

@test "the action evaluates run, but neither args nor a branch name" {
  fake vmreplay 'printf "[%s]" "$@"'
  local branch='fix/$(touch${IFS}evaluated)'
  step run.sh RUN='gate "a b" "$NAME"' NAME="$branch" ARGS=$'--patches\n'"$branch *"$'\n' GITHUB_HEAD_REF="$branch"
  assert_output "[gate][a b][$branch][--patches][$branch *]"
  step run.sh RUN="gate $branch" GITHUB_HEAD_REF="$branch"
  assert_exit 2
  assert_regex "$stderr" "pass it in the input 'args'"
  assert [ ! -e evaluated ]
  step run.sh RUN="gate fix/plain" GITHUB_HEAD_REF=fix/plain
  assert_output "[gate][fix/plain]"
}

@test "the action lets go.mod and vmreplay choose the toolchain after setup-go" {
  fake vmreplay 'echo "$GOTOOLCHAIN"'
  step run.sh RUN=test GOTOOLCHAIN=local
  assert_output auto
  step run.sh RUN=test GOTOOLCHAIN=local TOOLCHAIN=local
  assert_output local
  step run.sh RUN=test GOTOOLCHAIN=path TOOLCHAIN=auto
  assert_output path
}

@test "the action adds a summary and annotations to the search of a suite" {
  fake vmreplay 'echo "$*"'
  step run.sh RUN='test --for 1m -- gotestsum --format dots'
  assert_output "test --format summary --report github --for 1m -- gotestsum --format dots"
  step run.sh RUN='test --base main ./...'
  assert_output "test --format summary --report github --base main ./..."
  local command
  for command in 'test ./...' 'test --budget 9 --format json' 'test -- ./check --for all'; do
    step run.sh RUN="$command"
    assert_output "$command"
  done
}

@test "the action saves the build after a finding, but not after bad input or without a build" {
  mkdir go-build
  fake go 'echo "$PWD/go-build"'
  fake vmreplay true
  step run.sh RUN=diff
  assert_exit 0
  assert [ ! -s output ]
  fake vmreplay 'touch go-build/$2-a; exit $2'
  local code
  for code in 0 1 3; do
    step run.sh RUN="try $code --format summary"
    assert_exit $code
    assert_equal "$(cat output)" built=true
  done
  step run.sh RUN="try 2"
  assert_exit 2
  assert [ ! -s output ]
}

@test "the action keeps the memory of a search under a new key, whose prefix the next search of that job has too" {
  export GITHUB_RUN_ATTEMPT=1
  value_of() { sed -n "s/^$1=//p" output; }
  local prefix command
  step searches.sh SCOPE=night RUN='test --for 1m ./...' GITHUB_RUN_ID=7
  prefix=$(value_of prefix)
  assert_regex "$(value_of key)" "^${prefix}7-1-"
  assert_equal "$(value_of save)" true
  step searches.sh SCOPE=night RUN='test --seed 2' ARGS=$'--for\n2m' GITHUB_RUN_ID=8
  assert_regex "$(value_of key)" "^${prefix}8-1-"
  step searches.sh SCOPE=other RUN='test --for=1m' GITHUB_RUN_ID=8
  assert_regex "$(value_of prefix)" '^vmreplay-searches-'
  assert_not_equal "$(value_of prefix)" "$prefix"
  for command in 'test ./...' 'test --for 1m --budget 9' 'test --budget 9 --base main' 'test -- ./check --for all' 'try --for 1m'; do
    step searches.sh SCOPE=night RUN="$command" GITHUB_RUN_ID=9
    assert_exit 0
    assert [ ! -s output ]
  done
}

@test "the action's gate reads the memory of another job in its folder, and saves none" {
  export GITHUB_RUN_ATTEMPT=1 GITHUB_RUN_ID=7
  value_of() { sed -n "s/^$1=//p" output; }
  local night
  step searches.sh FOLDER=op SCOPE=night RUN='test --for 15m ./...'
  night=$(value_of key)
  step searches.sh FOLDER=op SCOPE=gate RUN='test --base main -- make test'
  assert_regex "$(value_of prefix)" '^vmreplay-searches-.'
  assert_regex "$night" "^$(value_of prefix)"
  assert_equal "$(value_of save)" ''
  step searches.sh FOLDER=other SCOPE=gate RUN='test --for 1m --base main'
  refute_regex "$night" "^$(value_of prefix)"
  assert_equal "$(value_of save)" ''
}

@test "the key of Go's caches changes with the dependencies, the command and build flags, not with the code or other flags" {
  mkdir -p module/cmd
  echo 'module a' >module/go.mod
  cd module/cmd
  export GOMODCACHE=$BATS_TEST_TMPDIR/modules
  key() { step go-caches.sh SCOPE=job RUN="$1" && grep '^key=vmreplay-go-.' "$GITHUB_OUTPUT"; }
  local first
  first=$(key "try --seed 1")
  assert_equal "$(tail -n +2 "$GITHUB_OUTPUT")" "$(printf '%s\n' 'paths<<END' "$(go env GOCACHE)" "$GOMODCACHE" END)"

  echo 'package main' >main.go
  mkdir -p "$GOMODCACHE/cache"
  assert_equal "$(key "try --seed 2")" "$first"
  refute grep -Fx "$GOMODCACHE" "$GITHUB_OUTPUT"
  assert_not_equal "$(key run)" "$first"
  assert_equal "$(key "test -v --seed 2 ./...")" "$(key "test ./...")"
  assert_not_equal "$(key "test -race ./...")" "$(key "test ./...")"
  assert_not_equal "$(key "test -- make unit")" "$(key "test -- make integration")"
  echo 'require example.com/b v1.0.0' >>../go.mod
  assert_not_equal "$(key try)" "$first"
}

@test "the action builds the branch of its version input again only when that has moved" {
  fake go 'case $1 in list) echo "$HEAD" ;; install) install -m 755 /dev/null "$GOBIN/vmreplay" ;; esac'
  install_at() { step install.sh VERSION=main FOLDER="$PWD/bin" CACHE="$PWD/cache" HEAD="$1" && assert_exit 0; }
  install_at first
  assert_equal "$(cat output)" $'id=first\nbuilt=true'
  install_at first
  assert_equal "$(cat output)" id=first
  install_at second
  assert_equal "$(cat output)" $'id=second\nbuilt=true'
}

# fake_kernel VALUE fakes a runner whose restriction of user namespaces has that value, or is absent if VALUE is empty.
# The file "setting" holds the value, and "sudo" records the calls of sudo. The folder fakes is the whole PATH of the
# scripts under test, so they cannot reach the real sudo and sysctl.
fake_kernel() {
  ln -sf "$BASH" fakes/bash
  echo "$1" >setting
  : >sudo
  fake sudo 'echo "$*" >>sudo; [ "$1" = -n ] && shift && AS_ROOT=true "$@"'
  fake sysctl 'key=kernel.apparmor_restrict_unprivileged_userns; read -r value <setting
    [ -n "$value" ] || { echo "sysctl: unknown oid" >&2; exit 1; }
    case "$* $AS_ROOT" in "-n $key "*) echo "$value" ;; "-w $key=0 true") [ -n "$READ_ONLY" ] || echo 0 >setting ;; *) exit 1 ;; esac'
}

action_namespaces() { step namespaces.sh PATH="$PWD/fakes" "$@"; }

# workflow_namespaces runs the step of init's workflow with sh, as a job in a container does.
workflow_namespaces() {
  local script
  script=$(sed -n '/- name: Allow user namespaces/,/- uses:/p' "$checkout/sim/cmd/vmreplay/internal/command/initcmd/init_workflow.yaml.txt" | sed '1,/run: |/d;$d')
  run --separate-stderr env PATH="$PWD/fakes" "$@" /bin/sh -ec "$script"
}

# assert_kernel VALUE [NOTICE] checks that the step succeeded, the setting's value, and the step's only output.
assert_kernel() {
  assert_exit 0
  assert_equal "$(<setting)" "$1"
  if [[ -n ${2:-} ]]; then assert_output --regexp "^::notice[^:]*::[^:]*$2"; else assert_output ''; fi
}

@test "the action and init's workflow allow user namespaces where they can, and otherwise go on with a notice" {
  local allow
  for allow in 'action_namespaces RUNNER_ENVIRONMENT=github-hosted' 'workflow_namespaces ALLOW=true'; do
    fake_kernel 1 && $allow
    assert_kernel 0
    fake_kernel 0 && $allow
    assert_kernel 0
    assert [ ! -s sudo ]

    fake_kernel '' && $allow # macOS, or a Linux without the setting
    assert_kernel '' 'nothing was changed'
    assert [ ! -s sudo ]
    fake_kernel 1 && rm fakes/sysctl && $allow
    assert_kernel 1 'nothing was changed'

    fake_kernel 1 && fake sudo 'echo "sudo: a password is required" >&2; exit 1' && $allow
    assert_kernel 1 '.*may not be isolated'
    fake_kernel 1 && rm fakes/sudo && $allow
    assert_kernel 1 '.*may not be isolated'
    fake_kernel 1 && $allow READ_ONLY=true # a container
    assert_kernel 1 '.*may not be isolated'
  done
}

@test "the kernel of a self-hosted runner changes only on request" {
  fake_kernel 1
  action_namespaces RUNNER_ENVIRONMENT=self-hosted ALLOW=auto
  assert_kernel 1 "set the input 'allow-user-namespaces' to true"
  action_namespaces RUNNER_ENVIRONMENT= ALLOW=auto
  assert_kernel 1 'stays on'
  action_namespaces RUNNER_ENVIRONMENT=github-hosted ALLOW=false
  assert_kernel 1 'stays on'
  action_namespaces RUNNER_ENVIRONMENT=github-hosted ALLOW=no
  assert_exit 2
  assert_regex "$stderr" "expected auto, true or false, found 'no'"
  assert grep -qF "ALLOW: \${{ runner.environment == 'github-hosted' }}" "$checkout/sim/cmd/vmreplay/internal/command/initcmd/init_workflow.yaml.txt"
  workflow_namespaces ALLOW=false
  assert_kernel 1 'stays on'
  assert [ ! -s sudo ]

  action_namespaces RUNNER_ENVIRONMENT=self-hosted ALLOW=true
  assert_kernel 0 'for the whole machine, until it restarts'
}

@test "the Kubernetes example ends when a Job completes, fails or is deleted" {
  # Each Job is first seen running. A wait that went on after the Job's end would find no further state, and fail.
  fake sleep true
  fake kubectl 'echo "$*" >>calls; [ "$1" = get ] || exit 0; [ -s states ] || exit 1; head -n 1 states; sed -i 1d states'
  touch a.bundle
  search() {
    printf '%s\n' "$@" >states
    : >calls
    run --separate-stderr "$checkout/hack/ci-examples/kubernetes-search.sh" a.bundle
  }
  search '' 'SuccessCriteriaMet Complete' Suspended Complete
  assert_exit 0
  assert_equal "$(cut -d' ' -f1 calls | xargs)" "apply wait cp apply get get patch get get logs"
  search '' Complete '' 'FailureTarget Failed'
  assert_exit 1
  assert grep -q '^logs job/vmreplay-merge' calls
  search '' FailureTarget 'FailureTarget Failed'
  assert_exit 2
  assert_regex "$stderr" 'a shard failed'
  refute grep -q '^patch' calls
  search ''
  assert_exit 2
  assert_regex "$stderr" 'this failed: kubectl get job/vmreplay-shards'
}
