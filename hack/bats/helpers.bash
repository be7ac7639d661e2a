# Helpers for all suites: they run the command under test and inspect its output.

bats_require_minimum_version 1.5.0

# bats records a stack trace before every command, which costs more than the rest of a short test. Limit that to the
# functions of the test's own file, so a failure in a library or in a .bash file is reported at the line that called it,
# and one in a subshell at the line before. The two handlers of bats must stay traced, or they cannot end the recording.
set +T
# shellcheck disable=SC2046 # one word for each function
declare -ft bats_error_trap bats_check_status_from_trap "${BATS_TEST_NAME:-setup_file}" $(sed -n 's/^\([a-z_]*\)() {.*/\1/p' "$BATS_TEST_FILENAME")

# The libraries' own load.bash would start a process for each of their files, in every test.
checkout=${BATS_TEST_DIRNAME%/hack/bats}
for library in "$BATS_TEST_DIRNAME"/node_modules/bats-{support,assert}/src/*.bash; do
  # shellcheck disable=SC1090
  source "$library"
done
unset library

# Tests run a suite twice, and the manual shows first runs. Any such variable keeps results out of the cache.
export VMREPLAY_RERUN=1

# The scenarios for the two Kube-OVN patches, in the order of the ownership matrix.
patch_scenarios=(
  target-pod-not-created
  source-node-unknown
  target-node-unknown
  both-nodes-unknown
  already-scheduled
  same-node
)

# ovn_scenario NAME prints the path of a built-in Kube-OVN scenario.
ovn_scenario() { echo "$checkout/scenarios/ovn/$1.yaml"; }

# vmreplay runs the command and sets $status, $output (stdout only) and $stderr.
vmreplay() { run --separate-stderr "$VMREPLAY" "$@"; }

# read_details replaces $output with the log that the summary in it names, which has every line of the command.
read_details() {
  local path
  path=$(sed -n 's/^details    //p' <<<"$output")
  [[ -n $path ]] || fail "expected the path of a log in: $output" || return
  output=$(<"${path/#\~/$HOME}")
  # shellcheck disable=SC2034 # assert_line reads it
  mapfile -t lines < <(grep . <<<"$output")
}

# json EXPRESSION evaluates JavaScript in which `d` is the parsed $output, and prints the result.
# It prints a list as one item per line.
json() {
  node -e '
    const d = JSON.parse(require("fs").readFileSync(0, "utf8"));
    const v = eval(process.argv[1]);
    for (const line of Array.isArray(v) ? v : [v]) {
      console.log(typeof line === "string" ? line : JSON.stringify(line));
    }
  ' "$1" <<<"$output"
}

# page_data FILE decompresses and prints the data embedded in an HTML report.
page_data() {
  node -e '
    const page = require("fs").readFileSync(process.argv[1], "utf8");
    for (const [, data] of page.matchAll(/class="data" id="[^"]*">([^<]*)</g)) {
      console.log(require("zlib").gunzipSync(Buffer.from(data.trim(), "base64url")).toString());
    }
  ' "$1"
}

# assert_exit CODE checks the exit code, and prints stdout and stderr if it differs.
assert_exit() {
  if [[ $status -ne $1 ]]; then
    batslib_print_kv_single_or_multi 8 expected "$1" actual "$status" \
      stdout "$output" stderr "$stderr" | batslib_decorate "exit status" | fail
  fi
}

# tree is the folder for a test's own scenarios and fixtures. It is a subfolder because bats writes
# its own files to $BATS_TEST_TMPDIR.
tree=$BATS_TEST_TMPDIR/tree

# new_scenario writes a valid control scenario without events into $tree and prints its path. Tests
# then break one part of it.
new_scenario() {
  local folder=$tree/scenarios/ovn
  mkdir -p "$folder" "$tree/fixtures/ovn"
  cat >"$folder/idle.yaml" <<'END'
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: idle
  control: true
description: Nothing happens.
controllers:
  - name: kube-ovn-controller
    type: kube-ovn
until: 10s
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
END
  echo "$folder/idle.yaml"
}

# impossible_check prints a check that fails for every variant. Appended to the file of
# new_scenario, it starts on line 13.
impossible_check() {
  cat <<'END'
expect:
  - name: impossible
    eventually: "false"
    within: 5s
END
}

# remove_webhook DIR removes the webhook from the installation of a copy of fixtures/examples/operator. Its calls take a third of
# the time of a run. The guides in docs.bats, and TestTryWithCompanions in sim/cmd/vmreplay, run with the webhook.
remove_webhook() {
  rm "$1/config/manager/webhook.yaml"
  echo 'resources: [manager.yaml]' >"$1/config/manager/kustomization.yaml"
}

# shrink_operator DIR removes the webhook, the optional reference and the other sizes and colors from a copy of
# fixtures/examples/operator. try then generates five scenarios instead of nine.
shrink_operator() {
  remove_webhook "$1"
  sed -i '/labelSecretRef:/,+3d; s/maximum: 5/maximum: 1/; s/, enum: .*]//' "$1/config/crd/widgets.yaml"
  sed -i 's/, labelSecretRef: .*}}/}/' "$1/config/samples/widget.yaml"
}
