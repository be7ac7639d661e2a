package main

import (
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// idleFile is the path of idleScenario in the folder of enterIdleTree.
const idleFile = "scenarios/ovn/idle.yaml"

// idleScenario is a valid control scenario without events. Appended text starts on line 13.
const idleScenario = `apiVersion: vmreplay/v1alpha1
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
`

// failingIdleScenario fails for every variant, although its verdicts expect a pass.
const failingIdleScenario = idleScenario + `expect:
  - name: impossible
    eventually: "false"
    within: 5s
`

// enterIdleTree changes to a new folder that has the scenario at idleFile.
func enterIdleTree(t *testing.T, scenario string) {
	t.Helper()
	t.Chdir(t.TempDir())
	write(t, ".", map[string]string{idleFile: scenario})
}

// expectRejection expects exit code 2, no output, no new file, and one line on standard error that matches each pattern.
func expectRejection(t *testing.T, args []string, patterns ...string) {
	t.Helper()
	paths := func() (all []string) {
		_ = fs.WalkDir(os.DirFS("."), ".", func(path string, _ fs.DirEntry, err error) error {
			all = append(all, path)
			return err
		})
		return all
	}
	before := paths()
	code, out, err := callCalmly(t, args...)
	if code != exitBadInput || out != "" || strings.Count(err, "\n") != 1 {
		t.Errorf("%s: want exit code 2 and one line on standard error, found %d\nstdout: %s\nstderr: %s", args, code, out, err)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(err) {
			t.Errorf("%s: want %q in: %s", args, pattern, err)
		}
	}
	if after := paths(); !slices.Equal(before, after) {
		t.Errorf("%s: the files %q became %q", args, before, after)
	}
}

// idleWithMachine returns a scenario that applies a VirtualMachine with the field in its spec, on line 21.
func idleWithMachine(field string) string {
	return strings.Replace(idleScenario, "until:", `timeline:
  - at: 1s
    apply:
      apiVersion: virtualization.deckhouse.io/v1alpha2
      kind: VirtualMachine
      metadata: {name: vm, namespace: default}
      spec:
        virtualMachineClassName: generic
        cpu: {cores: 1}
        memory: {size: 1Gi}
        blockDeviceRefs: [{kind: VirtualDisk, name: vm}]
        `+field+"\nuntil:", 1)
}

// An error has the path as it was given, the position and the problem, and suggests a correction for a misspelled word.
func TestBadScenariosAreRejected(t *testing.T) {
	edited := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(idleScenario) }
	editedCheck := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(failingIdleScenario) }
	aliases := "x0: &x0 [" + strings.Repeat("lol, ", 9) + "lol]\n"
	for i := range 9 {
		aliases += fmt.Sprintf("x%d: &x%[1]d [%s*x%d]\n", i+1, strings.Repeat(fmt.Sprintf("*x%d, ", i), 9), i)
	}
	tests := []struct {
		name, text, position string
		words                []string
	}{
		{"an unclosed list", idleScenario + "expect: [{name: a\n", `1\d:\d+`, []string{"YAML"}},
		{"an empty file", "", "1:1", []string{"empty"}},
		{"a binary file", "\x7fELF\xff\xfe", "1:5", []string{"UTF-8"}},
		{"two documents", idleScenario + "---\n" + idleScenario, "13:1", []string{"second document"}},
		{"a duplicate field", idleScenario + "until: 20s\n", "13:1", []string{"until", "line 10"}},
		{"aliases that expand to billions of values", idleScenario + aliases, `\d+:\d+`, []string{"alias"}},
		{"a file of 10 MB", idleScenario + strings.Repeat("#", 10_000_000), "1:1", []string{"bytes"}},

		{"an unknown field", idleScenario + "timelines: []\n", "13:1", []string{"timelines", `"timeline"`}},
		{"an unknown field of a check", editedCheck("within", "withinn"), "16:5", []string{"withinn", `"within"`}},
		{"an unknown kind of file", edited("kind: Scenario", "kind: Scenery"), "2:7", []string{"Scenery", "Scenario"}},
		{"an unknown apiVersion", edited("v1alpha1", "v9"), "1:13", []string{"v9", "vmreplay/v1alpha1"}},
		{"a name that differs from the file name", edited("name: idle", "name: idel"), "4:9", []string{"idle", "idel"}},
		{"an unknown controller type", edited("type: kube-ovn", "type: kube-ovm"), "9:11", []string{"kube-ovm", `"kube-ovn"`}},
		{"an unknown variant in the verdicts", edited("wake", "wakr"), "12:59", []string{"wakr", `"wake"`}},
		{"a variant missing from the verdicts", edited(", wake", ""), "12:3", []string{"wake"}},
		{"an unknown process", idleScenario + "timeline:\n  - at: 1s\n    restart: kube-ovn-kontroller\n", "15:14", []string{"kube-ovn-kontroller", `"kube-ovn-controller"`}},
		{"an unknown kind of object", idleScenario + "informerDelays:\n  - process: kube-ovn-controller\n    kind: Podd\n    lag: 1s\n", "15:11", []string{"Podd", `"Pod"`}},
		{"an unknown check in the verdicts", editedCheck("  control: true\n", "", "green: [none, ", "red: {none: [impossiblle]}\n  green: ["), "11:16", []string{"impossiblle", `"impossible"`}},
		{"an unknown event", idleScenario + "timeline:\n  - {name: boom, at: 1s, mark: true}\n  - {once: bom, restart: kube-ovn-controller}\n", "15:12", []string{"bom", `"boom"`}},

		{"a negative duration", edited("10s", "-10s"), "10:8", []string{"-10s", "negative"}},
		{"a duration without a unit", edited("10s", "10"), "10:8", []string{"10", "unit"}},
		{"a deadline after the end of the run", editedCheck("5s", "1h"), "16:13", []string{"1h", "10s"}},
		{"an expression that does not parse", editedCheck("false", "1 == "), `15:\d+`, nil},
		{"an expression with an unknown name", editedCheck("false", "1 == nothing"), "15:23", []string{"nothing"}},
		{"an expression that is not boolean", editedCheck("false", "1 + 1"), `15:\d+`, []string{"expected a boolean expression"}},

		{"a crash of the kubelet fake", edited("until:", "given: {fakes: [kubelet, virt-controller]}\ntimeline: [{at: 1s, crash: kubelet}]\nuntil:"), "11:28", []string{"kubelet", "cannot crash", "virt-controller"}},
		{"an unknown run policy", idleWithMachine("runPolicy: Sometimes"), "21:20", []string{"422 Invalid", "spec.runPolicy", "AlwaysOnUnlessStoppedManually"}},
		{"a malformed affinity", idleWithMachine("affinity: {nodeAffinity: near}"), "21:34", []string{"422 Invalid", "spec.affinity.nodeAffinity"}},
		{"a misspelled field of an object", idleWithMachine("nodeSelektor: {zone: a}"), "21:23", []string{"400 BadRequest", "spec.nodeSelektor"}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			enterIdleTree(t, test.text)
			for _, command := range []string{"validate", "run", "matrix"} {
				expectRejection(t, []string{command, idleFile}, append(test.words, "^"+idleFile+":"+test.position+": ")...)
			}
		})
	}
}

func TestAMachineMayOmitFieldsWithDefaults(t *testing.T) {
	enterIdleTree(t, idleWithMachine("nodeSelector: {zone: a}"))
	if code, _, err := call(t, "validate", idleFile); code != exitOK {
		t.Errorf("exit code %d: %s", code, err)
	}
}

func TestBadFixturesAreRejected(t *testing.T) {
	const fixture = "apiVersion: vmreplay/v1alpha1\nkind: Fixture\n"
	for name, words := range map[string][]string{
		"ovn/lonelyy": {idleFile + ":14:14: ", "ovn/lonelyy", `"ovn/lonely"`},
		"ovn/hen":     {"egg.yaml:3:11: ", "ovn/hen -> ovn/egg -> ovn/hen"},
		"../secret":   {idleFile + ":14:14: ", `\.\./secret`},
		"ovn/link":    {idleFile + ":14:14: ", "ovn/link", "outside"},
	} {
		t.Run(name, func(t *testing.T) {
			enterIdleTree(t, idleScenario+"given:\n  fixtures: ["+name+"]\n")
			elsewhere := t.TempDir()
			write(t, elsewhere, map[string]string{"inside.yaml": fixture + "objects: []\n"})
			write(t, ".", map[string]string{
				"fixtures/ovn/lonely.yaml": fixture + "objects: []\n",
				"fixtures/ovn/hen.yaml":    fixture + "include: [ovn/egg]\n",
				"fixtures/ovn/egg.yaml":    fixture + "include: [ovn/hen]\n",
				"secret.yaml":              "kind: Secret\n",
			})
			if err := os.Symlink(elsewhere+"/inside.yaml", "fixtures/ovn/link.yaml"); err != nil {
				t.Fatal(err)
			}
			for _, command := range []string{"validate", "run", "matrix"} {
				expectRejection(t, []string{command, idleFile}, words...)
			}
		})
	}
}

func TestBadCommandLinesAreRejected(t *testing.T) {
	enterIdleTree(t, idleScenario)
	write(t, ".", map[string]string{"mixed/idle.yaml": idleScenario, "mixed/bad.yaml": idleScenario, "empty.json": "[]\n", "bad.json": `{"a":`})
	if err := os.Mkdir("empty", 0o700); err != nil {
		t.Fatal(err)
	}
	for line, words := range map[string][]string{
		"matix":                          {"matix", "matrix"},
		"run --varant none":              {"--varant"},
		"run no-such-file.yaml":          {"no-such-file.yaml"},
		"run empty":                      {"empty", "scenario"},
		"run mixed --format json":        {"bad.yaml:4:9: "},
		"run IDLE --variant wakr":        {"wakr", "wake"},
		"run IDLE --controller kube-ovm": {"kube-ovm", "kube-ovn"},
		"run IDLE --format yaml":         {"yaml", "table", "json", "junit"},
		"run IDLE --repeat=0":            {"--repeat"},
		"run IDLE --repeat=-1":           {"--repeat"},
		"run IDLE --repeat=x":            {"--repeat"},
		"run IDLE --jobs=0":              {"--jobs"},
		"run IDLE --seed=x":              {"--seed"},
		"show IDLE":                      {"variant"},
		"matrix scenarios/ovn/same-node.yaml --label tuor": {`--label: unknown label "tuor" \(did you mean "tour"\?\)`},

		"run IDLE --report htm=x":            {`--report: unknown report "htm" \(did you mean "html"\?\)`},
		"run IDLE --report html":             {"html: expected the path of a file"},
		"run IDLE --report html=empty":       {"is a folder: expected the path of a file"},
		"run IDLE --report junit=IDLE/x.xml": {"not a directory"},
		"run IDLE --report html=x,json=x":    {"two reports cannot be one file"},

		"explore --variant none":                        {"expected the path of a scenario"},
		"explore IDLE":                                  {`"variant" not set`},
		"explore IDLE --variant bth":                    {`did you mean "both"\?`},
		"explore IDLE --variant none --shard 5/4":       {"--shard: expected i/n with i from 1 to n"},
		"explore IDLE --variant none --budget 0":        {"--budget: expected at least 1, found 0"},
		"explore IDLE --variant none --format jsn":      {`did you mean "json"\?`},
		"explore IDLE --variant none --update-baseline": {"^--update-baseline: expected --baseline FILE"},
		"explore nowhere.yaml --variant none":           {"there is no such file"},
		"merge empty.json":                              {"empty.json: expected the report that a search writes with --shard and --format json: the list of reports is empty"},
		"merge bad.json":                                {"bad.json: expected the report that a search writes"},
	} {
		t.Run(line, func(t *testing.T) {
			expectRejection(t, strings.Fields(strings.ReplaceAll(line, "IDLE", idleFile)), words...)
		})
	}
}
