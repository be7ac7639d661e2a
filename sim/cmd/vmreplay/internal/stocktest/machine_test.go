package stocktest

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A machineTemplate is a Go test that uses the real machine. It must give the same result on a busy one.
type machineTemplate struct {
	// name completes the name of the test, and has no digit.
	name    string
	imports []string
	// body has the variables t and isBroken, and fails exactly if isBroken is true.
	body string
}

// machineTemplates holds the templates of all subjects.
var machineTemplates = slices.Concat(programTemplates, signalTemplates)

// machineSeed is the remainder of the seeds whose packages have machine tests. Each night has one such seed.
const machineSeed = modulesPerNight - 1

// source returns a file with a test for each entry of conditions, which maps a suffix of the name to the code of isBroken.
func (m machineTemplate) source(packageClause string, conditions map[string]string) string {
	text := packageClause + "\nimport \"testing\"\n"
	for _, path := range m.imports {
		text += fmt.Sprintf("import %q\n", path)
	}
	for _, suffix := range slices.Sorted(maps.Keys(conditions)) {
		text += fmt.Sprintf("func Test%s%s(t *testing.T) {\nisBroken := %s\n%s\n}\n", m.name, suffix, conditions[suffix], m.body)
	}
	return text
}

func (p *testPackage) addMachineTest(t *testing.T, m machineTemplate) {
	p.usesMachine = true
	testfiles.Write(t, p.path("machine_test.go"), m.source(p.testClause, map[string]string{"": "isBroken()"}))
}

func TestEachMachineTemplateAgreesWithStockGo(t *testing.T) {
	dependOnSources(t)
	templates := slices.Concat(machineTemplates, socketTemplates, doubtedTemplates)
	m := newModule(t, 1, 0)
	p := &testPackage{name: "machine", dir: filepath.Join(m.dir, "machine")}
	for _, template := range templates {
		source := template.source("package machine", map[string]string{"Sound": "false", "Broken": "true"})
		testfiles.Write(t, p.path(template.name+"_test.go"), source)
	}
	stock, _ := m.runStock(commandLine{}, []*testPackage{p})
	expected := verdictsOfTests(t, stock.stdout)
	for _, template := range templates {
		if sound, broken := expected["Test"+template.name+"Sound"], expected["Test"+template.name+"Broken"]; sound != "pass" || broken != "fail" {
			t.Fatalf("%s: expected stock go test to pass the sound test and to fail the other, found %q and %q in\n%s", template.name, sound, broken, stock.transcript)
		}
	}

	mode := m.plainMode()
	mode.flags = commandLine{}
	c := &comparison{module: m, mode: mode}
	o := c.run(p)
	found := map[string]string{}
	for _, r := range o.Results {
		found[r.Scenario] = r.Verdict
	}
	var doubted []string
	for _, test := range slices.Sorted(maps.Keys(expected)) {
		switch {
		case found[test] == expected[test]:
		case isDoubted(test):
			doubted = append(doubted, test)
		default:
			t.Errorf("%s: expected the verdict %q of stock go test, found %q", test, expected[test], found[test])
		}
	}
	if o.code != exitFailed || t.Failed() {
		t.Errorf("expected exit code %d with the verdicts of stock go test, found\n%s", exitFailed, o.transcript)
	}
	c.expectNoVerdicts(p, doubted)
}

// verdictsOfTests returns "pass" or "fail" by the names of the tests in the output of go test -json.
func verdictsOfTests(t *testing.T, events string) map[string]string {
	verdicts := map[string]string{}
	for line := range strings.Lines(events) {
		var event struct{ Action, Test string }
		if err := json.Unmarshal([]byte(line), &event); err != nil {
			t.Fatal(err)
		}
		if event.Test != "" && slices.Contains([]string{"pass", "fail"}, event.Action) {
			verdicts[event.Test] = event.Action
		}
	}
	return verdicts
}
