# The parts of a record that build an operator.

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

# The pack takes the fixture launchers for a fork of KubeVirt. The scenario passes only with that program.
record_real() {
  begin real
  enter kubevirt
  cp -r "$checkout/fixtures/examples/launchers/." .
  line "checkout fixtures/examples/launchers"
  leave
  mkdir project
  printf '%s\n' 'apiVersion: vmreplay/v1alpha1' 'kind: Project' 'real: {kubevirt: ../kubevirt}' >project/vmreplay.yaml
  cat >project/vm-runs.yaml <<'END'
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: vm-runs}
given: {fakes: [virt-controller]}
timeline:
  - name: created
    at: 1s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: vm}
      spec: {runStrategy: Always, template: {spec: {domain: {devices: {}, resources: {requests: {memory: 1Gi}}}}}}
until: 30s
expect:
  - {name: runs, eventually: 'vm("default/vm").?status.?printableStatus.orValue("") == "Running"', within: 10s, of: created}
END
  line "cd project"
  cd project
  line "# The key real replaces the fake with the checkout's program."
  step 0 run vm-runs.yaml
  step 1 run vm-runs.yaml --real none
  cd ..
  finish project
}
