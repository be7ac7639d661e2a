package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

// With the second loop, the operator creates one ConfigMap too few.
const rightLoop, wrongLoop = "for i := range size {", "for i := range size - 1 {"

const hasPart = `configmap("default/example-0") != null`

// commitAll enters the repository and commits its files.
func (r *repository) commitAll() {
	r.t.Helper()
	r.t.Chdir(r.dir)
	r.t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	r.t.Setenv("GITHUB_BASE_REF", "")
	shell(r.t, "git init -q -b main && git add -A && git -c user.name=test -c user.email=test@example.com commit -qm change", 0)
}

// guard writes a scenario that creates a Widget and expects a condition. It returns the path.
func (r *repository) guard(name, condition string) string {
	r.t.Helper()
	path := "vmreplay/scenarios/" + name + ".yaml"
	r.write(path, fmt.Sprintf(`apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: %s}
given:
  crds: [../../config/crd]
  objects: [{apiVersion: v1, kind: Namespace, metadata: {name: widgets}}]
controllers: [{name: operator, type: tree}]
timeline:
  - at: 5s
    apply: {apiVersion: operator.example/v1, kind: Widget, metadata: {name: example, namespace: default}, spec: {size: 1}}
until: 20s
expect: [{name: holds, notAtEnd: '!(%s)'}]
`, name, condition))
	return path
}

func TestProve(t *testing.T) {
	r := newPlainRepository(t, "")
	r.replace("cmd/widgets.go", rightLoop, wrongLoop)
	r.commitAll()
	prove := func(args ...string) []string { return append([]string{"diff", "HEAD", "--prove"}, args...) }
	expect(t, prove("x.yaml"), exitBadInput, "name the commit before the fix")
	r.replace("cmd/widgets.go", wrongLoop, rightLoop)

	fixed := r.guard("fixed", hasPart)
	first := expect(t, prove(fixed), exitOK, "on the base, holds: ", "the fix is proven: 1 of 1")
	if again := expect(t, prove(fixed), exitOK); again != first {
		t.Errorf("two proofs differ:\n%s\n%s", first, again)
	}
	for outcome, condition := range map[string]string{
		"green-on-both": `widget("default/example") != null`,
		"red-on-both":   `widget("default/example") == null`,
		"inverted":      "!(" + hasPart + ")",
	} {
		expect(t, prove(fixed, "--prove", r.guard(outcome, condition), "--format", "json"), exitFailed, `"outcome": "`+outcome, `"proven": false`)
	}
	expect(t, prove("vmreplay/scenarios", "--format", "summary", "--report", "github"), exitFailed, "the fix is not proven: 1 of 4", "```text", "::error")
	expect(t, prove(""), exitBadInput, "found an empty argument")
	expect(t, prove(t.TempDir()), exitBadInput, "no scenario in this folder")
	expect(t, prove(fixed, "--for", "1m"), exitBadInput, "--for does not apply to --prove")
}

func TestProveUsesTheManifestsOfEachRevision(t *testing.T) {
	r := newPlainRepository(t, "")
	r.replace(crdFile, "shop: {type: string}", "note: {type: string}")
	r.commitAll()
	r.replace(crdFile, "note: {type: string}", "note: {type: string, default: fragile}")
	expect(t, []string{"diff", "HEAD", "--prove", r.guard("defaulted", `has(widget("default/example").spec.note)`)}, exitOK)

	// Only the working tree has the field label, and only the base has the field note.
	r.replace(crdFile, "note: {", "label: {")
	const spec = `widget("default/example").spec`
	expect(t, []string{"diff", "HEAD", "--prove", r.guard("renamed", "has("+spec+".label) && !has("+spec+".note)")}, exitOK)
	expect(t, []string{"diff", "HEAD", "--prove", r.guard("renamed", "has("+spec+".label) && !has("+spec+".notte)")}, exitFailed, `no field "notte"`)

	r.replace(managerFile, "args: [", "args: [-unknown, ")
	r.commitAll()
	r.replace(managerFile, "-unknown, ", "")
	expect(t, []string{"diff", "HEAD", "--prove", r.guard("started", hasPart)}, exitFailed, "the operator did not start")
}

func TestPrintedWorkflowFailsWhenAGuardedBugReturns(t *testing.T) {
	for _, flags := range []string{"", "--kind Widget"} {
		t.Run("init "+flags, func(t *testing.T) {
			r := newPlainRepository(t, "")
			r.write("test/e2e/e2e_test.go", "package e2e\n\nimport \"testing\"\n\nfunc TestNeedsACluster(t *testing.T) { t.Fail() }\n")
			t.Chdir(r.dir)
			t.Setenv("GITHUB_STEP_SUMMARY", os.DevNull)
			printed := expect(t, strings.Fields("init --budget 1 "+flags), exitOK)
			steps := regexp.MustCompile(`(?m)^  vmreplay (run|test|diff) .*`).FindAllString(printed, -1)
			if len(steps) != 3 {
				t.Fatalf("want run, test and diff in\n%s", printed)
			}
			steps[2] += " --histories 0 --jobs 1"
			shell(t, "rm vmreplay/scenarios/*", 0) // only the user's scenario can then see the bug
			r.guard("has-part", hasPart)
			r.commitAll()
			shell(t, strings.Join(steps, " && "), exitOK)

			r.replace("cmd/widgets.go", rightLoop, wrongLoop)
			shell(t, steps[0], exitFailed)
			t.Setenv("GITHUB_STEP_SUMMARY", r.path("../summary.md"))
			shell(t, steps[2], exitFailed)
			if headline, _, _ := strings.Cut(r.read("../summary.md"), "\n"); !strings.Contains(headline, "1 of the project's 1 scenario failed") {
				t.Errorf("want the failed scenario in the headline %q", headline)
			}
			r.try("--budget 1 --fail-on regression "+flags, exitFailed, "holds")
		})
	}
}

func TestFindingsOfTheSearchOnlyAdvise(t *testing.T) {
	r := newPlainRepository(t, "stale")
	r.write("config/crd/gadgets.yaml", strings.NewReplacer("Widget", "Gadget", "widget", "gadget").Replace(r.read(crdFile)))
	r.try("--budget 3 --scenario widget-created --kind Widget --fail-on regression", exitOK, "lets 1 new finding pass as advice", "--kind left out 1 kind", "1 more not selected")
}
