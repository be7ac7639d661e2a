# Bad input gives exit code 2, empty stdout, and one line on stderr. That line has the position and
# the problem, and suggests a correction for a misspelled word.

setup() {
  load helpers
  file=$(new_scenario)
}

# rejects POSITION WORD... expects validate, run and matrix to reject $file at POSITION
# (line:column), with each word in the message, and to write no file.
rejects() {
  local position=$1 command word before after
  shift
  for command in validate run matrix; do
    before=$(find "$tree" | sort)
    vmreplay "$command" "$file"
    after=$(find "$tree" | sort)
    assert_exit 2
    assert_equal "$output" ""
    assert_equal "$(wc -l <<<"$stderr")" 1
    [[ $stderr == *"$file:$position: "* ]] || fail "$command: expected the position $file:$position, got: $stderr"
    for word in "$@"; do
      [[ $stderr == *"$word"* ]] || fail "$command: expected \"$word\" in: $stderr"
    done
    assert_equal "$after" "$before"
  done
}

# rejects_arguments WORD... -- ARGUMENT... expects that command line to be rejected with each word
# in the message.
rejects_arguments() {
  local words=() word
  while [[ $1 != -- ]]; do words+=("$1"); shift; done
  shift
  vmreplay "$@"
  assert_exit 2
  assert_equal "$output" ""
  assert_equal "$(wc -l <<<"$stderr")" 1
  for word in "${words[@]}"; do
    [[ $stderr == *"$word"* ]] || fail "expected \"$word\" in: $stderr"
  done
}

# fixture NAME TEXT writes a fixture that the scenario can load.
fixture() {
  printf 'apiVersion: vmreplay/v1alpha1\nkind: Fixture\n%s\n' "$2" >"$tree/fixtures/ovn/$1.yaml"
}

@test "the base scenario of these tests is valid" {
  vmreplay validate "$file"
  assert_exit 0
  assert_equal "$stderr" ""
  vmreplay run "$file"
  assert_exit 0
}

# Invalid YAML.

@test "an unclosed list" {
  echo 'expect: [{name: a' >>"$file"
  vmreplay run "$file"
  assert_exit 2
  assert_equal "$output" ""
  assert_equal "$(wc -l <<<"$stderr")" 1
  [[ $stderr =~ idle\.yaml:1[0-9]:[0-9]+:\ .*YAML ]] || fail "$stderr"
}

@test "an empty file" {
  : >"$file"
  rejects 1:1 empty
}

@test "a binary file" {
  printf '\x7fELF\xff\xfe' >"$file"
  rejects 1:5 UTF-8
}

@test "two documents in one file" {
  cat "$file" <(echo ---) "$file" >"$file.two"
  mv "$file.two" "$file"
  rejects 13:1 'second document'
}

@test "a duplicate field" {
  echo 'until: 20s' >>"$file"
  rejects 13:1 until 'line 10'
}

@test "aliases that expand to billions of values" {
  {
    echo 'x0: &x0 [lol, lol, lol, lol, lol, lol, lol, lol, lol, lol]'
    for i in 1 2 3 4 5 6 7 8 9; do
      p=$((i - 1))
      echo "x$i: &x$i [*x$p, *x$p, *x$p, *x$p, *x$p, *x$p, *x$p, *x$p, *x$p, *x$p]"
    done
  } >>"$file"
  vmreplay run "$file"
  assert_exit 2
  assert_equal "$output" ""
  [[ $stderr =~ idle\.yaml:[0-9]+:[0-9]+:\ .*alias ]] || fail "$stderr"
}

@test "a file of 10 MB" {
  head -c 10000000 /dev/zero | tr '\0' '#' >>"$file"
  rejects 1:1 bytes
}

# Names.

@test "an unknown field" {
  echo 'timelines: []' >>"$file"
  rejects 13:1 timelines '"timeline"'
}

@test "an unknown field of a check" {
  impossible_check | sed 's/within/withing/' >>"$file"
  rejects 16:5 withing '"within"'
}

@test "an unknown kind of file" {
  sed -i 's/^kind: Scenario/kind: Scenery/' "$file"
  rejects 2:7 Scenery Scenario
}

@test "an unknown apiVersion" {
  sed -i 's/v1alpha1/v9/' "$file"
  rejects 1:13 v9 vmreplay/v1alpha1
}

@test "a scenario name that differs from the file name" {
  sed -i 's/name: idle/name: idel/' "$file"
  rejects 4:9 idle idel
}

@test "an unknown controller type" {
  sed -i 's/type: kube-ovn/type: kube-ovm/' "$file"
  rejects 9:11 kube-ovm '"kube-ovn"'
}

@test "an unknown variant in the verdicts" {
  sed -i 's/both, wake/both, wakr/' "$file"
  rejects 12:59 wakr '"wake"'
}

@test "a variant missing from the verdicts" {
  sed -i 's/, wake//' "$file"
  rejects 12:3 wake
}

@test "an unknown process" {
  printf 'timeline:\n  - at: 1s\n    restart: kube-ovn-controler\n' >>"$file"
  rejects 15:14 kube-ovn-controler '"kube-ovn-controller"'
}

@test "an unknown kind of object" {
  printf 'informerDelays:\n  - process: kube-ovn-controller\n    kind: Podd\n    lag: 1s\n' >>"$file"
  rejects 15:11 Podd '"Pod"'
}

@test "an unknown check in the verdicts" {
  impossible_check >>"$file"
  sed -i -e '/control: true/d' -e 's/green: \[none, /red: {none: [imposible]}\n  green: [/' "$file"
  rejects 11:16 imposible '"impossible"'
}

@test "an unknown event" {
  printf 'timeline:\n  - {name: boom, at: 1s, mark: true}\n  - {once: bom, restart: kube-ovn-controller}\n' >>"$file"
  rejects 15:12 bom '"boom"'
}

# Values.

@test "a negative duration" {
  sed -i 's/until: 10s/until: -10s/' "$file"
  rejects 10:8 -10s negative
}

@test "a duration without a unit" {
  sed -i 's/until: 10s/until: 10/' "$file"
  rejects 10:8 10 unit
}

@test "a deadline after the end of the run" {
  impossible_check | sed 's/5s/1h/' >>"$file"
  rejects 16:13 1h 10s
}

@test "an expression that does not parse" {
  impossible_check | sed 's/"false"/"1 == "/' >>"$file"
  vmreplay run "$file"
  assert_exit 2
  assert_equal "$output" ""
  assert_equal "$(wc -l <<<"$stderr")" 1
  [[ $stderr =~ idle\.yaml:15:[0-9]+:\  ]] || fail "$stderr"
}

@test "an expression with an unknown name" {
  impossible_check | sed 's/"false"/"1 == nothing"/' >>"$file"
  rejects 15:23 nothing
}

@test "an expression that is not boolean" {
  impossible_check | sed 's/"false"/"1 + 1"/' >>"$file"
  vmreplay run "$file"
  assert_exit 2
  assert_equal "$output" ""
  [[ $stderr =~ idle\.yaml:15:[0-9]+:\ .*expected\ a\ boolean\ expression ]] || fail "$stderr"
}

# Fixtures.

@test "an unknown fixture" {
  fixture lonely 'objects: []'
  printf 'given:\n  fixtures: [ovn/lonly]\n' >>"$file"
  rejects 14:14 ovn/lonly '"ovn/lonely"'
}

@test "fixtures that include each other" {
  fixture hen 'include: [ovn/egg]'
  fixture egg 'include: [ovn/hen]'
  printf 'given:\n  fixtures: [ovn/hen]\n' >>"$file"
  rejects_arguments 'egg.yaml:3:11: ' 'ovn/hen -> ovn/egg -> ovn/hen' -- run "$file"
}

@test "a fixture outside the fixtures folder" {
  printf 'kind: Secret\n' >"$tree/secret.yaml"
  printf 'given:\n  fixtures: [../secret]\n' >>"$file"
  rejects 14:14 ../secret
}

@test "a fixture that is a symlink to a file outside the fixtures folder" {
  mkdir "$tree/elsewhere"
  fixture inside 'objects: []'
  mv "$tree/fixtures/ovn/inside.yaml" "$tree/elsewhere/"
  ln -s "$tree/elsewhere/inside.yaml" "$tree/fixtures/ovn/link.yaml"
  printf 'given:\n  fixtures: [ovn/link]\n' >>"$file"
  rejects 14:14 ovn/link outside
}

# Paths and options.

@test "a path that does not exist" {
  rejects_arguments no-such-file.yaml -- run "$tree/no-such-file.yaml"
}

@test "an empty folder" {
  mkdir "$tree/empty"
  rejects_arguments empty scenario -- run "$tree/empty"
}

@test "one bad file in a folder of good ones" {
  cp "$file" "${file%/*}/bad.yaml"
  rejects_arguments 'bad.yaml:4:9: ' -- run "${file%/*}" --format json
}

@test "errors use the path as it was given on the command line" {
  echo 'untill: 10s' >>"$file"
  cd "$tree"
  file=scenarios/ovn/idle.yaml
  rejects 13:1 untill
}

@test "every problem of a file is reported, in order" {
  printf 'timelines: []\nexpects: []\n' >>"$file"
  vmreplay validate "$file"
  assert_exit 2
  assert_equal "$output" ""
  assert_equal "$(grep -oE 'idle\.yaml:[0-9]+' <<<"$stderr")" "idle.yaml:13
idle.yaml:14"
}

@test "an unknown variant on the command line" {
  rejects_arguments wakr wake -- run "$file" --variant wakr
}

@test "an unknown controller on the command line" {
  rejects_arguments kube-ovm kube-ovn -- run "$file" --controller kube-ovm
}

@test "show requires a variant" {
  rejects_arguments variant -- show "$file"
}

# Processes that cannot crash.

@test "a crash of the kubelet fake" {
  sed -i '/^until:/i given: {fakes: [kubelet, virt-controller]}\ntimeline: [{at: 1s, crash: kubelet}]' "$file"
  rejects 11:28 kubelet 'cannot crash' virt-controller
}

# Custom resources that violate their CRD's schema.

# apply_machine FIELD adds a timeline event that applies a VirtualMachine with FIELD in its spec.
apply_machine() {
  sed -i "/^until:/i timeline:\n  - at: 1s\n    apply:\n      apiVersion: virtualization.deckhouse.io/v1alpha2\n      kind: VirtualMachine\n      metadata: {name: vm, namespace: default}\n      spec:\n        virtualMachineClassName: generic\n        cpu: {cores: 1}\n        memory: {size: 1Gi}\n        blockDeviceRefs: [{kind: VirtualDisk, name: vm}]\n        $1" "$file"
}

@test "a VirtualMachine may omit fields that have defaults" {
  apply_machine 'nodeSelector: {zone: a}'
  vmreplay validate "$file"
  assert_exit 0
}

@test "a VirtualMachine with an unknown run policy" {
  apply_machine 'runPolicy: Sometimes'
  rejects 21:20 '422 Invalid' spec.runPolicy AlwaysOnUnlessStoppedManually
}

@test "a VirtualMachine with a malformed affinity" {
  apply_machine 'affinity: {nodeAffinity: near}'
  rejects 21:34 '422 Invalid' spec.affinity.nodeAffinity
}

@test "a VirtualMachine with a misspelled field" {
  apply_machine 'nodeSelektor: {zone: a}'
  rejects 21:23 '400 BadRequest' spec.nodeSelektor
}
