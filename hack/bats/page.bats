# The HTML report in a real browser. setup_file runs all checks of hack/browser in one browser,
# and each test reports the outcome of one check.

setup_file() {
  load helpers
  load gate
  browser=$(cd "$BATS_TEST_DIRNAME/../browser" && pwd)
  pages=$BATS_FILE_TMPDIR/pages
  export OUTCOMES=$BATS_FILE_TMPDIR/outcomes
  mkdir -p "$pages"
  "$VMREPLAY" run scenarios/deckhouse/{wrong-affinity,node-selector-edited-after}.yaml scenarios/ovn/{target-pod-not-created,stolen-lease}.yaml \
    --quiet --report "html=$pages/pack.html" 2>"$BATS_FILE_TMPDIR/stderr"
  "$VMREPLAY" explore scenarios/ovn/live-migration.yaml --variant scheduling-retry --budget 5 --jobs 1 --quiet --report "html=$pages/found.html" >"$BATS_FILE_TMPDIR/found.out" || [[ $? == 1 ]]
  tried_page "$BATS_FILE_TMPDIR" "$pages/tried.html"
  cd "$BATS_FILE_TMPDIR"
  differs_page . pages/differs.html
  hostile_page . pages/hostile.html
  large_page . pages/large.html
  tests_page "$BATS_FILE_TMPDIR" "$pages/tests.html"
  suite_pages "$BATS_FILE_TMPDIR" "$pages"
  touch "$BATS_FILE_TMPDIR/started"
  node "$browser/run.mjs" "$pages" "$OUTCOMES" "$BATS_TEST_DIRNAME/../../.cache/screenshots"
}

# scenario NAME EVENTS EXPECT prints a scenario with one migration.
scenario() {
  cat <<END
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: $1, control: true}
description: A test scenario.
given:
  fixtures: [ovn/vm-on-node-a, ovn/pending-migration]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
timeline:
$2
until: 120s
expect:
$3
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
END
}

# hostile_page FOLDER PAGE writes a report whose paths, values and conditions contain HTML and
# scripts.
hostile_page() {
  local folder="$1/<img src=x onerror=window.broken=1>" evil='</script><script>window.broken=1</script>'
  # A JavaScript line separator and bidirectional control characters, as YAML escapes and as bytes.
  local bidi_escaped='\u2028\u202egnp.\u2066exe' bidi_raw=$'\xe2\x80\xaegnp'
  mkdir -p "$folder"
  scenario '"x"' "  - at: 1s
    patch:
      kind: VirtualMachineInstanceMigration
      name: default/migration
      merge: {metadata: {annotations: {evil: \"$evil<img src=x onerror=window.broken=1><body onload=window.broken=1>$bidi_escaped\", \"x\": \"<!--<script>\"}}}" \
    "  - name: never
    eventually: vmim(\"default/migration\").metadata.annotations.evil == \"$evil\"
    within: 1s" |
    sed 's/^metadata: .*/metadata: {name: evil, control: true}/' >"$folder/evil.yaml"
  "$VMREPLAY" run "$folder/evil.yaml" --variant none --quiet --report "html=$2" >"$1/hostile.out" 2>&1 || true
  # A scenario cannot have such a name, but a result from another source can.
  node "$browser/rename.mjs" "$2" evil "<img src=x onerror=window.broken=1>$bidi_raw"
  sed -i 's|>evil</th>|>\&lt;img src=x onerror=window.broken=1\&gt;</th>|' "$2"
}

markup='</textarea></script><img src=x onerror=window.broken=1>'

# tried_page FOLDER PAGE writes the report of try for an operator whose comments contain HTML.
tried_page() {
  cp -r "$checkout/fixtures/examples/operator" "$1/operator"
  shrink_operator "$1/operator"
  sed -i "s|{\$|{ // $markup|" "$1"/operator/cmd/*.go
  mkdir "$1/temporary"
  (cd "$1/operator" && TMPDIR=$1/temporary "$VMREPLAY" try --scenario widget-created --budget 2 --jobs 1 --report "html=$2" >"$1/tried.out" 2>&1) || [[ $? == 1 ]]
}

# differs_page FOLDER PAGE writes the report of a search in which an object with HTML in its name
# ends with HTML in a field.
differs_page() {
  local role='apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: "<img src=x onerror=window.broken=1>", annotations'
  scenario differs "  - {at: 1s, apply: {$role: {note: \"$markup\"}}}}" \
    "  - {name: ends, finalState: [{$role: {note: harmless}}}]}" >"$1/differs.yaml"
  "$VMREPLAY" explore "$1/differs.yaml" --variant none --budget 1 --quiet --report "html=$2" >"$1/differs.out" 2>&1 || [[ $? == 1 ]]
}

# tests_page FOLDER PAGE writes the report of a plain run in which a test has HTML in its name and in its message.
tests_page() {
  mkdir "$1/tests"
  cp "$checkout/fixtures/examples/goroutines/go.mod" "$1/tests"
  cat >"$1/tests/markup_test.go" <<END
package markup

import "testing"

func TestPasses(t *testing.T) {}

func TestFails(t *testing.T) {
	t.Run("$markup", func(t *testing.T) { t.Fatal("$markup") })
}
END
  "$VMREPLAY" test -C "$1/tests" --simulate --report "html=$2" >"$1/tests.out" 2>&1 || [[ $? == 1 ]]
}

# suite_pages FOLDER PAGES writes the reports of a failed envtest test, of a long one, and of a finding in a suite.
suite_pages() {
  local suite=$checkout/fixtures/examples/suite
  "$VMREPLAY" test -C "$suite" ./testdata/troubles -run Rotation --report "html=$2/objects.html" >"$1/objects.out" 2>&1 || [[ $? == 1 ]]
  "$VMREPLAY" test -C "$suite" ./testdata/troubles -run LargeRevisions --report "html=$2/cut.html" >"$1/cut.out" 2>&1
  "$VMREPLAY" test -C "$suite" ./testdata/races -ginkgo.focus='pull secret' --budget 12 --report "html=$2/race.html" >"$1/race.out" 2>&1 || [[ $? == 1 ]]
}

# large_page FOLDER PAGE writes a report of one run with more than ten thousand events.
large_page() {
  local events
  events=$(seq 5000 | sed 's|.*|  - {at: &0ms, patch: {kind: VirtualMachineInstanceMigration, name: default/migration, merge: {metadata: {labels: {n: "&"}}}}}|')
  scenario long "$events" '  - {name: there, always: vmim("default/migration") != null}' >"$1/long.yaml"
  "$VMREPLAY" run "$1/long.yaml" --variant none --quiet --report "html=$2" >"$1/large.out" 2>&1
}

# passed NAME expects the browser check NAME to have run and found no problem.
passed() {
  [[ -f $OUTCOMES/$1 ]] || { echo "the check $1 did not run"; return 1; }
  [[ ! -s $OUTCOMES/$1 ]] || { cat "$OUTCOMES/$1"; return 1; }
}

@test "the page of four scenarios is below 400 kB" { (($(stat -c %s "$BATS_FILE_TMPDIR/pages/pack.html") < 400000)); }

# bats test_tags=night,commands
@test "the page of all built-in scenarios is below 5 MB, opens, fits a narrow screen and is accessible" {
  local checks=(opens opens-on-the-featured-bugs opens-a-run-from-the-matrix keyboard narrow accessible accessible-in-the-dark) name browser=$BATS_TEST_DIRNAME/../browser
  cd "$BATS_TEST_TMPDIR"
  "$VMREPLAY" run --quiet --jobs 2 --report html=pack.html
  (($(stat -c %s pack.html) < 5000000))
  node "$browser/run.mjs" . outcomes screenshots "${checks[@]}"
  for name in "${checks[@]}"; do OUTCOMES=outcomes passed "$name"; done
}

@test "the page opens with summary, matrix and a timeline" { passed opens; }
@test "the first screen has the featured bugs with their timelines, in both themes" { passed opens-on-the-featured-bugs; }
@test "a featured bug fits a phone, and leads to the comparison with its fix" { passed leads-from-a-featured-bug-to-its-fix; }
@test "a card and its timeline mark where the failing run parts from the fixed one" { passed marks-where-the-runs-part; }
@test "the matrix is filtered by name, controller, variant and verdict, and the address keeps the filter" { passed filters-the-matrix; }
@test "Back returns to the same position, and a link leads back to the cards" { passed returns-to-the-position; }
@test "a reload keeps a selected reconcile, an event of the second run, and the options" { passed reloads-the-view; }
@test "another run opens without a selection" { passed forgets-the-selection; }
@test "a comparison draws the passing state in green, and its labels do not overlap" { passed draws-a-comparison; }
@test "an arrow key in the list of variants keeps the focus" { passed compares-by-keyboard; }
@test "the names of the scenarios stay while the matrix scrolls sideways" { passed keeps-the-names; }
@test "on a phone, a button and Escape close the details" { passed closes-the-details; }
@test "the arrows of each timeline have heads of their own" { passed draws-arrow-heads; }
@test "a link to an event or a second run that the report lacks gets a notice" { passed notices-bad-links; }
@test "a cell of the matrix opens its run" { passed opens-a-run-from-the-matrix; }
@test "every process, informer and queue has its lane" { passed lanes; }
@test "each replica has its own lane, and a stolen lease is not shown as a dropped key" { passed replicas; }
@test "the page of a search opens on its finding, with the source and a sequence diagram" { passed opens-on-the-findings; }
@test "a step of the sequence diagram leads to the timeline and back, by keyboard" { passed leads-to-the-timeline; }
@test "a finding shows the expected and the found object as text" { passed shows-expected-and-found; }
@test "a button copies a finding as Markdown, also if the clipboard is denied" { passed copies-an-issue; }
@test "a blocker leads to its source, with the statements that ran, and comments stay text" { passed shows-covered-source; }
@test "the page of a search fits a phone and has no serious axe-core finding" { passed search-fits-and-is-accessible; }
@test "the page of try cites no temporary file" {
  load helpers
  local page=$BATS_FILE_TMPDIR/pages/tried.html text
  text=$(cat "$page" && page_data "$page")
  [[ $text == *'"scenario":"widget-created"'* && $text != *"$BATS_FILE_TMPDIR/temporary"* ]]
}
@test "a link to a run, a time and a filter also works in another report" { passed links-last; }
@test "the page filters by object, process and kind" { passed filters; }
@test "the page zooms by button, key and wheel" { passed zooms; }
@test "retries are drawn with their back-off and its cap" { passed back-off; }
@test "the page finds the dropped event and the key that it should have enqueued" { passed finds-the-dropped-event; }
@test "the page jumps to the violation and shows its time" { passed goes-to-the-violation; }
@test "a write is shown as a diff, with the fields that the checks read" { passed shows-a-write-as-a-difference; }
@test "two variants are compared, aligned at their first difference" { passed compares; }
@test "the page can be used with the keyboard alone" { passed keyboard; }
@test "the page has a light and a dark theme" { passed dark; }
@test "the page fits a narrow screen" { passed narrow; }
@test "axe-core has no serious finding" { passed accessible; }

# bats test_tags=night,commands
@test "axe-core has no serious finding in the dark theme, or on the wide page of a search" {
  local checks=(accessible-in-the-dark wide-search-fits-and-is-accessible) name
  cd "$BATS_TEST_TMPDIR"
  node "$BATS_TEST_DIRNAME/../browser/run.mjs" "$BATS_FILE_TMPDIR/pages" outcomes screenshots "${checks[@]}"
  for name in "${checks[@]}"; do OUTCOMES=outcomes passed "$name"; done
}

@test "the page of a plain run opens on its failed test, whose name and message stay text" { passed opens-on-the-failed-test; }
@test "the page of a test shows the objects at each step, with the change, its writer and its line" { passed shows-objects-at-each-step; }
@test "an object can be pinned, filtered and stepped through by keyboard" { passed pins-an-object; }
@test "the objects stay text, fit a phone, and are accessible in both themes" { passed objects-stay-text-and-accessible; }
@test "the page of a scenario shows objects too, and only some of many revisions" { passed shows-objects-of-a-scenario; }
@test "a suite's finding shows where its runs part, and which objects end differently" { passed shows-where-runs-part; }
@test "the page says what it leaves out of a long test" { passed says-what-is-left-out; }
@test "the page has no data of a Secret" {
  load helpers
  local page=$BATS_FILE_TMPDIR/pages/objects.html text
  text=$(cat "$page" && page_data "$page")
  # aHVudGVy is "hunter" in base64.
  [[ $text == *'"password":"(hidden, value 2)"'* && $text != *hunter* && $text != *aHVudGVy* ]]
}

# bats test_tags=night,commands
@test "the first screen of a failed suite has the message, the explanation and the timeline" {
  load helpers
  cd "$BATS_TEST_TMPDIR"
  "$VMREPLAY" test -C "$checkout/fixtures/examples/suite" ./testdata/troubles -run Mistake --report "html=$PWD/mistakes.html" || [[ $? == 1 ]]
  node "$checkout/hack/browser/run.mjs" . outcomes "$checkout/.cache/screenshots" explains-the-failed-test
  OUTCOMES=outcomes passed explains-the-failed-test
}

@test "names and messages are never interpreted as HTML" { passed hostile-names; }
@test "ten thousand events draw few elements" { passed ten-thousand-events; }
@test "screenshots, load times and frame times are saved for CI" {
  local kept=$BATS_TEST_DIRNAME/../../.cache/screenshots name
  for name in open.png compare.png dropped.png difference.png dark.png narrow.png replicas.png hostile.png large.png objects.png objects-dark.png parting.png open.json frames.json; do
    [[ -s $kept/$name && $kept/$name -nt $BATS_FILE_TMPDIR/started ]] || { echo "no check has saved $name"; return 1; }
  done
}
@test "with ten thousand events, each frame draws once and draws few elements" { passed ten-thousand-events-stay-smooth; }
