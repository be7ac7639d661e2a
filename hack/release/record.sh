#!/usr/bin/env bash
# Records a release for the compatibility tests: its files, run hashes, Go API and commands. The release's
# own code writes all results, and runs every step of a test script as it is recorded.
# docs/contributing/compatibility.md#making-a-release has the whole procedure. Needs git, jq and unzip.
# usage: hack/release/record.sh BINARY CHECKOUT OUT [PART...]
# A PART is the NAME of a function record_NAME below. The default is all of them, but a release
# needs only the scripts whose formats it has added or changed.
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
  exits "$1" vmreplay "${@:2}" >"$work/stdout"
}

# both COMMAND... runs a program, now and in the test script.
both() {
  line "exec $*"
  "$@"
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

# excerpt JOURNAL prints a shard's journal without all but two of its results, which take 270 kB.
# It has a line of 15 bytes, and then records: 32 of key, 4 of length, 4 of checksum, and the value.
excerpt() {
  local at=15 last ends=()
  while ((at < $(wc -c <"$1"))); do
    last=$at
    at=$((at + 40 + 0x$(od -An -tx1 -j $((at + 32)) -N4 "$1" | tr -d ' ')))
    ends+=("$at")
  done
  head -c "${ends[2]}" "$1"
  tail -c "+$((last + 1))" "$1"
}

record_scenarios() {
  begin scenarios
  line "# Scenarios and fixtures give the verdicts written in them."
  # Together these use nearly all keywords that built-in scenarios use.
  (cd "$checkout" && cp --parents -t "$OLDPWD" fixtures/ovn/*.yaml fixtures/deckhouse/{cluster,machine}.yaml \
    scenarios/ovn/{same-node,bind-after-ten-minutes,port-lost-after-new-list,leader-election,stolen-lease}.yaml \
    scenarios/ovn/{retries-a-deleted-migration,finished-migration-replayed-last,target-pod-evicted}.yaml \
    scenarios/deckhouse/{cores-corrected-on-stock-kubevirt,crash-between-the-writes}.yaml \
    scenarios/together/no-node-to-move-to.yaml)
  vmreplay new scenario scenarios/ovn/skeleton --controller kube-ovn >/dev/null
  step 0 run scenarios
  line "# JSON reports keep their fields."
  step 0 run scenarios/ovn/bind-after-ten-minutes.yaml --format json
  report run.json
  step 0 matrix scenarios/ovn/bind-after-ten-minutes.yaml --format json
  report matrix.json
  finish .
}

record_keywords() {
  local word
  begin keywords
  line "# Every keyword that no other release has recorded is still known."
  for word in $(vmreplay explain | sed -nE 's/^  ([A-Za-z.-]+)$/\1/p'); do
    grep -qsxF "exits 0 vmreplay explain $word" "$out"/../*/*.txtar || step 0 explain "$word"
  done
}

record_search() {
  local search=(explore live-migration.yaml --variant scheduling-retry --budget 12 --jobs 1 --quiet) pid
  local journal=resumed/.live-migration-scheduling-retry.journal
  begin search
  cp "$checkout/scenarios/ovn/live-migration.yaml" .
  line "# While the bug is there, a saved finding fails, unless it was saved as expected to fail."
  exits 1 vmreplay "${search[@]}" --out found --format json >"$work/found.json"
  step 1 run found --variant scheduling-retry --format json
  report found.json
  exits 1 vmreplay "${search[@]}" --out red --expect-red >/dev/null
  step 0 run red --variant scheduling-retry

  line "# A search finds the causes of the baseline under the same IDs."
  baseline "$work/found.json" >baseline.yaml
  step 0 "${search[@]}" --baseline baseline.yaml --format json
  report search.json

  line "# The reports of shards merge."
  for shard in 1 2; do
    { vmreplay "${search[@]}" --shard "$shard/2" --format json || (($? == 1)); } | jq -c . >"shard-$shard.json"
  done
  step 1 merge shard-1.json shard-2.json --format json
  report merged.json

  line "# A killed search resumes from its journal, whose last line is cut off."
  "$binary" "${search[@]}" --budget 100000 --out resumed >/dev/null &
  pid=$!
  until [[ -f $journal && $(wc -l <"$journal") -ge 6 ]]; do kill -0 "$pid" && sleep 0.01; done
  kill -KILL "$pid"
  wait "$pid" || true
  head -n 6 "$journal" >"$work/journal"
  rm -r resumed/*.yaml 2>/dev/null || true
  head -c -40 "$work/journal" >"$journal"
  line "cp $journal before.journal"
  line "hardlink $journal after.journal"
  line "exits 1 vmreplay ${search[*]} --out resumed --resume --format json"
  jq -c . "$work/found.json" >resumed.json
  line "extends stdout resumed.json"
  line "resumed before.journal after.journal"
  finish .
}

record_init() {
  begin init
  line "# The vmreplay.yaml, the scenarios and the empty baseline that init wrote need no flags."
  operator
  vmreplay init >/dev/null
  step 0 run
  step 1 explore vmreplay/scenarios/widget-created.yaml --baseline vmreplay/baseline.yaml --budget 2 --jobs 1 --quiet
  finish vmreplay.yaml vmreplay
}

record_try() {
  begin try
  operator
  line "# The scenario, the binding and the findings that try --keep wrote give their verdicts."
  exits 1 vmreplay try --keep _kept "${small[@]}" >/dev/null
  step 0 run _kept/scenarios/widget-created.yaml --tree . --package ./cmd --binding _kept/operator_test.go
  step 1 run _kept/found --trees _kept/trees.yaml --format json
  report found.json
  line "# So do the findings of histories, which try --out wrote."
  exits 1 vmreplay try --out _histories --budget 1 --histories 30 --jobs 1 -- -mistake=order >/dev/null
  step 1 run _histories --trees _histories/_operator/trees.yaml --format json
  report histories.json
  line "# A search finds the mistake of the baseline under the same ID, and its JSON keeps its fields."
  vmreplay try "${small[@]}" --baseline baseline.yaml --update-baseline >/dev/null
  step 0 try "${small[@]}" --baseline baseline.yaml --format json
  report try.json "$with_findings"
  find _kept/scenarios -type f ! -name widget-created.yaml -delete # init.txtar has the others
  finish _kept _histories baseline.yaml ./*.json
}

record_cache() {
  local root='$WORK' id
  begin cache
  line "# A finding in the user's cache replays by its ID."
  line "usecache .cache"
  enter widgets
  operator
  export XDG_CACHE_HOME=$work/cache/.cache
  exits 1 vmreplay try "${small[@]}" --format json >"$work/found.json"
  id=$(jq -r '[.[].findings[].id][0]' "$work/found.json")
  step 1 run "$id" --format json
  report ../found.json
  step 1 show "$id"
  cd ..
  finish .cache/vmreplay/findings found.json
}

record_diff() {
  begin diff
  line "# diff reports a new bug under the same ID, and its JSON keeps its fields."
  enter widgets
  operator
  line "cp config/manager/manager.yaml ../changed.yaml"
  line "cp ../base.yaml config/manager/manager.yaml"
  cp config/manager/manager.yaml ../changed.yaml
  sed 's/value: stale/value: ""/' ../changed.yaml | tee ../base.yaml >config/manager/manager.yaml
  repository
  both cp ../changed.yaml config/manager/manager.yaml
  step 1 diff HEAD "${small[@]}" --format json
  report ../diff.json ".reports |= $with_findings"
  cd ..
  finish base.yaml diff.json
}

record_reproduce() {
  begin reproduce
  line "# reproduce finds the bug of a report under the same ID, and its JSON keeps its fields."
  operator
  cp "$checkout/fixtures/examples/reports/stale.md" report.md
  step 1 reproduce report.md --budget 100 --format json
  report reproduce.json ".reports |= $with_findings"
  finish report.md reproduce.json
}

record_bundle() {
  local shard
  begin bundle
  export XDG_CACHE_HOME=$PWD/.cache # the reports name files in it
  line "# Put the bundle together, without its programs, and the checkout and the journals beside it."
  line "copydir packed/repository packed/release"
  line "zip packed widgets.bundle"
  line "copydir packed/repository/widgets widgets"
  line "cd widgets"
  cp -r "$checkout/fixtures/examples/operator" widgets
  cd widgets
  repository
  both git tag v1.0.0
  both git commit --quiet --allow-empty --message second
  line "cd .."
  cd ..
  CGO_ENABLED=1 vmreplay bundle widgets --out widgets.bundle >/dev/null # the default would compile everything again
  unzip -q widgets.bundle -x 'bin/*' -d packed
  diff -r packed/repository packed/release
  rm -r packed/release
  for shard in 1 2; do
    vmreplay try widgets.bundle "${small[@]}" --shard "$shard/2" --out shards >/dev/null
    excerpt "shards/$shard-of-2.shard" | base64 >"shards/$shard-of-2.base64"
    line "unbase64 shards/$shard-of-2.base64 shards/$shard-of-2.shard"
  done

  line "# The bundle is built again, with the release that it holds."
  step 1 try widgets.bundle "${small[@]}" --format json
  report found.json "$with_findings"
  line "says rebuilt upgraded"
  line "# The shards merge into the same findings, with the bundle and with the checkout."
  step 1 merge shards --operator widgets.bundle --upgrade-from none --jobs 1 --format json
  line "extends stdout found.json"
  line "says repeated same-commit same-code"
  step 1 merge shards --operator widgets --upgrade-from none --jobs 1 --format json
  line "extends stdout found.json"
  line "says repeated same-commit"
  line "# A missing shard, another commit and a machine without Go are refused."
  step 2 merge shards/1-of-2.shard --operator widgets
  line "says missing-shard"
  both git -C widgets commit --quiet --allow-empty --message third
  step 2 merge shards --operator widgets
  line "says other-commit"
  line 'env PATH=$VMREPLAY_DIR'
  line "exits 2 vmreplay try widgets.bundle"
  line "says needs-go"
  finish packed shards/*.base64 found.json
}

record_guesses() {
  begin guesses
  enter widgets
  operator
  vmreplay init >/dev/null
  find vmreplay -type f ! -name widget-created.yaml ! -name installation.yaml -delete # the others have the same settings
  line "# A scenario that init wrote gives its verdict."
  step 0 run
  line "# Commands start from the objects that init guessed. The JSON of fields keeps its fields."
  step 0 fields --jobs 1 --format json
  report ../widgets.json '.kinds[].fields |= map(select(.with) | del(.places))' # the places have generated names
  line "says stored-choices"
  cp -r . "$work/initialized"

  line "# The user's edits of the guesses apply, and stay."
  sed 's/text: name$/text: edited/' vmreplay.guesses.yaml >../edited.yaml
  printf '%s\n' 'installation: {value: config/manager}' 'args: [{value: -log-level=debug}]' 'env: [{value: REGION=north}]' >>../edited.yaml
  both cp ../edited.yaml vmreplay.guesses.yaml
  both rm vmreplay.yaml
  step 0 init
  both cmp ../edited.yaml vmreplay.guesses.yaml
  both grep -q -e -log-level=debug vmreplay.yaml
  both grep -q north vmreplay.yaml
  both grep -rqE -e ZWRpdGVk -e text:.edited vmreplay/scenarios # with or without base64
  leave
  rm -r widgets
  mv "$work/initialized" widgets

  enter store
  store
  vmreplay init >/dev/null
  rm -r vmreplay vmreplay.yaml
  line "# The Store gets a second pod only with the reply that init guessed."
  step 0 fields --kind Store --jobs 1 --format json
  report ../store.json
  line "says stored-choices"
  leave
  finish widgets/vmreplay* store/vmreplay* edited.yaml ./*.json
}

record_functions() {
  begin functions
  line "# Fakes of functions see the pods and keep their state, and faults apply to their calls."
  store
  vmreplay init >/dev/null
  rm -r vmreplay/scenarios/*
  vmreplay fake --function follow >/dev/null
  cat >>cmd/vmreplay_fakes.go <<'END'

//vmreplay:pods
var pods []struct{ Metadata struct{ Name string } }

var checked = map[string]bool{}

//vmreplay:replace check
func (m *member) fakeCheck() error {
	name, primary := m.Metadata.Name, pods[0].Metadata.Name
	m.Synced = true
	if name == primary {
		m.Role = "primary"
	} else if checked[name] {
		m.Follows = primary
	}
	checked[name] = true
	return nil
}
END
  cat >vmreplay/scenarios/ready.yaml <<'END'
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: ready}
description: A Store with two pods becomes ready.
given: {fakes: cluster, crds: [../../config/crd]}
controllers: [{name: operator, type: tree}]
timeline:
  - at: 1s
    apply: {apiVersion: store.example/v1, kind: Store, metadata: {name: db, namespace: default}, spec: {replicas: 2, image: "store:1"}}
schedule:
  - {point: "operator: call main.member.check func #2", delay: 2s}
  - {point: "operator: call main.follow func #1", status: 500}
until: 1m
expect:
  - name: ready
    finalState: [{apiVersion: store.example/v1, kind: Store, metadata: {name: db, namespace: default}, status: {phase: Ready}}]
END
  step 0 run
  finish vmreplay.yaml vmreplay/scenarios cmd/vmreplay_fakes.go
}

# One search serves three formats, because the search is what a test run pays for. The script holds
# the operator's sources, because the journal has their hash.
record_places() {
  local search=(--budget 1 --histories 0 --jobs 1)
  begin places
  cp -r "$checkout/fixtures/examples/operator/." .
  # The only mistake is a condition that keeps the finalizer. It shows without faults.
  sed -i 's/value: stale/value: ""/' config/manager/manager.yaml
  sed -i 's/o.remove(w, parts); err != nil {/o.remove(w, parts); err != nil || w.Status["size"] != nil {/' cmd/widgets.go
  exits 1 vmreplay try "${search[@]}" --out _found >/dev/null
  vmreplay try "${search[@]}" --baseline baseline.yaml --update-baseline >/dev/null
  vmreplay try "${search[@]}" --shard 1/1 --out _shards >/dev/null
  excerpt _shards/1-of-1.shard | base64 >shard.base64
  line "unbase64 shard.base64 1-of-1.shard"
  line "# A shard's journal identifies the operator without git. The mistake keeps the ID of its place in the code."
  line "exits 0 vmreplay merge 1-of-1.shard --baseline baseline.yaml --jobs 1 --format json"
  vmreplay merge _shards --baseline baseline.yaml --jobs 1 --format json >"$work/stdout"
  report merged.json "$with_findings"
  line "says repeated same-source"
  line "# The saved finding gives its verdict."
  step 1 run _found --trees _found/_operator/trees.yaml --format json
  report found.json
  rm -r _shards
  finish .
}

# The operator only checks its inputs, so its runs are short.
record_answers() {
  local root='$WORK'
  begin answers
  mkdir cmd
  cp -r "$checkout"/fixtures/examples/operator/{go.mod,config} .
  rm config/manager/{webhook,kustomization}.yaml
  sed -i 's|mountPath: /certs}|mountPath: /app/ca.crt, subPath: ca.crt}|' config/manager/manager.yaml
  cat >cmd/main.go <<'END'
package main

import (
	"log"
	"os"
	"slices"
	"strings"
)

func expect(file, part string) {
	text, err := os.ReadFile(file)
	if err != nil {
		log.Fatal(err)
	}
	if !strings.Contains(string(text), part) {
		log.Fatalf("%s is not valid", file)
	}
}

func main() {
	expect("/app/ca.crt", "CERTIFICATE")
	expect("/etc/widgets/licence", "granted")
	expect("/etc/widgets/module", "operator.example")
	if os.Getenv("REGION") != "north" || !slices.Contains(os.Args, "--zone=a") {
		log.Fatal("wrong place")
	}
	select {}
}
END
  line "# The JSON of a question keeps its fields."
  step 2 try --budget 1 --histories 0 --jobs 1 --format json
  report questions.json 'map({questions})'

  cat >answers.txt <<'END'
apiVersion: vmreplay/v1alpha1
kind: Project
answers:
  - {file: /etc/widgets/licence, value: granted}
  - {file: /etc/widgets/module, from: go.mod}
  - {env: REGION, value: north}
  - {args: [--zone=a]}
  - {main: cmd}
  - {installation: config/manager/manager.yaml}
  - {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: answered-object, namespace: default}}}
  - {sample: {apiVersion: operator.example/v1, kind: Widget, metadata: {name: answered-sample}, spec: {size: 1}}}
END
  line "# With the answers, the operator starts and the scenarios have the objects."
  both cp answers.txt vmreplay.yaml
  step 0 init
  both grep -rq answered-object vmreplay
  both grep -rq answered-sample vmreplay

  line "# The vmreplay.yaml that init wrote gives the operator its answers and its certificateFiles."
  mv vmreplay.yaml project.txt
  mv vmreplay/scenarios/widget-created.yaml scenario.txt
  grep -q certificateFiles project.txt
  both cp project.txt vmreplay.yaml
  both cp scenario.txt vmreplay/scenarios/widget-created.yaml
  step 0 run vmreplay/scenarios/widget-created.yaml
  line "# Without certificateFiles, the same scenario fails."
  sed 's|/app/ca.crt|/other/ca.crt|' project.txt >moved.txt
  both cp moved.txt vmreplay.yaml
  step 1 run vmreplay/scenarios/widget-created.yaml
  finish go.mod cmd config ./*.txt questions.json
}

# record_diff has a change that adds a bug. This change removes one, from the smallest form of the operator.
record_fixed() {
  begin fixed
  export XDG_CACHE_HOME=$PWD/.cache # the report names files in it
  line "# diff reports a fixed bug and an upgrade hazard under the same IDs, and its JSON keeps its fields."
  enter widgets
  operator
  sed '/labelSecretRef:/,+3d; s/maximum: 5/maximum: 1/; s/, enum: .*]//' config/crd/widgets.yaml >../crd.yaml
  sed 's/, labelSecretRef: .*}}/}/' config/samples/widget.yaml >../sample.yaml
  sed 's/value: stale/value: ""/' config/manager/manager.yaml >../changed.yaml
  both rm config/manager/webhook.yaml config/manager/kustomization.yaml
  both cp ../crd.yaml config/crd/widgets.yaml
  both cp ../sample.yaml config/samples/widget.yaml
  repository
  both cp ../changed.yaml config/manager/manager.yaml
  step 1 diff HEAD "${small[@]}" --format json
  report ../diff.json ".reports |= $with_findings"
  cd ..
  finish ./*.yaml diff.json
}

# The script holds the suite's sources, because the IDs depend on them. It has one command, because each links the suite.
record_races() {
  local order
  begin races
  cp -r "$checkout"/fixtures/examples/suite/{go.mod,go.sum,testdata/races} .
  line "checkout fixtures/examples/suite"
  cat >races/order_test.go <<'END'
package races

import (
	"os"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
)

var server *rest.Config

// The spec fails only with the orders of a map and the version of Kubernetes that FAILING_ORDER matches.
var _ = It("renders a map", func() {
	text := "order-"
	keys := map[string]bool{}
	for _, key := range "abcdefghijkl" {
		keys[string(key)] = true
	}
	for range 3 {
		for key := range keys {
			text += key
		}
		text += "-"
	}
	if version, err := discovery.NewDiscoveryClientForConfigOrDie(server).ServerVersion(); err == nil {
		text += version.GitVersion[:len("v1.00")]
		if version.EmulationMinor != "" && version.EmulationMinor != version.Minor {
			text = "an emulated version"
		}
	}
	Expect(text).NotTo(MatchRegexp(os.Getenv("FAILING_ORDER")))
})
END
  sed -i 's/^\tDeferCleanup(env.Stop)$/&\n\tserver = config/' races/suite_test.go
  # The search needs a failure that many seeds have. The replay then gets one that no other order has.
  FAILING_ORDER='order-[a-d]' exits 1 vmreplay test ./races --budget 30 --jobs 1 --save >&2
  order=$(grep -ohE 'order-([a-l]{12}-){3}v1\.[0-9]+' races/testdata/vmreplay/* | sort -u)
  export FAILING_ORDER=$order
  line "env FAILING_ORDER=$order"
  line "# Saved races fail under the same IDs, with the release's order of maps and its version of Kubernetes."
  line "# The JSON of test keeps its fields."
  step 1 test ./races --budget 1 --jobs 1 --format json
  report races.json
  finish races races.json
}

# An empty package stands for envtest, so that nothing of Kubernetes is compiled.
record_real_envtest() {
  begin real_envtest
  mkdir -p library/pkg/envtest tests/real
  echo 'module sigs.k8s.io/controller-runtime' >library/go.mod
  echo 'package envtest' >library/pkg/envtest/envtest.go
  printf '%s\n' 'module example.com/real' 'go 1.25' 'require sigs.k8s.io/controller-runtime v0.22.5' \
    'replace sigs.k8s.io/controller-runtime => ./library' >go.mod
  cat >tests/real/real_test.go <<'END'
package real

import (
	"testing"

	_ "sigs.k8s.io/controller-runtime/pkg/envtest"
)

func TestReal(t *testing.T) {}
END
  printf '%s\n' 'apiVersion: vmreplay/v1alpha1' 'kind: Project' 'realEnvtest: [./tests/...]' >vmreplay.yaml
  line "# A package under realEnvtest runs as an ordinary test. The simulation would refuse this envtest."
  step 0 test ./tests/real -vet=off -v
  line "stdout 'PASS: TestReal'"
  finish .
}

# One scenario shows the effect of the change, so that diff needs no search.
record_change() {
  begin change
  enter widgets
  operator
  echo 's/for i := range size {/for i := range size - 1 {/' >../bug.sed
  cat >../has-part.yaml <<'END'
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: has-part}
given:
  crds: [config/crd]
  objects: [{apiVersion: v1, kind: Namespace, metadata: {name: widgets}}]
controllers: [{name: operator, type: tree}]
timeline:
  - at: 5s
    apply: {apiVersion: operator.example/v1, kind: Widget, metadata: {name: example, namespace: default}, spec: {size: 1}}
until: 20s
expect: [{name: has-part, notAtEnd: 'configmap("default/example-0") == null'}]
END
  echo 's/value: stale/value: ""/; s/args: \[/&-hooks=false, /' >../plain.sed
  both rm config/manager/webhook.yaml config/manager/kustomization.yaml
  both sed -i.bak -f ../plain.sed config/manager/manager.yaml
  both sed -i.bak -f ../bug.sed cmd/widgets.go
  repository
  both cp cmd/widgets.go.bak cmd/widgets.go
  both cp ../has-part.yaml .
  line "# The JSON of diff keeps the fields of change, and that of a proof keeps its fields."
  step 0 diff HEAD --scenarios has-part.yaml --jobs 1 --format json
  report ../change.json
  outcomes
  step 0 diff HEAD --prove has-part.yaml --format json
  report ../proof.json
  outcomes
  cd ..
  finish ./*.sed has-part.yaml ./*.json
}

# One line for each built-in scenario, with the hash of each variant.
record_hashes() {
  cd "$work"
  vmreplay run --format json | jq -r '.results | group_by(.path)[] |
    .[0].path + "\t" + (map(.variant + "=" + .hash) | join(" "))' >"$out/hashes.txt"
  cat >"$out/corrections.txt" <<'END'
# Runs whose hash differs from hashes.txt because a model of the cluster was corrected.
# Each line has the scenario's path, a space and the variant; then a tab, the new hash, a space
# and the correction.
END
}

record_api() {
  go -C "$checkout" run -ldflags='-s -w' ./sim/internal/util/compat/listapi >"$out/api.txt"
}

record_commands() {
  go -C "$checkout" test -vet=off -ldflags='-s -w' ./sim/cmd/vmreplay -run '^TestReleasedCommands$' -record-commands "$out/commands.txt" >&2
}

parts=("${@:4}")
((${#parts[@]} > 0)) || parts=(scenarios keywords search init try cache diff reproduce bundle guesses functions places answers fixed races real_envtest change hashes api commands)
for part in "${parts[@]}"; do
  ("record_$part")
done
