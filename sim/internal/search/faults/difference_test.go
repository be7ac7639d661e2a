package faults

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Two races give two causes, whichever checks detect them. The analysis needs only the controller's
// writes, not its queue or log.
func TestDifferences(t *testing.T) {
	p := playerFor(t, "testdata/children.yaml", "none", children)
	r, err := NewSearch(p, p.Runner(), Options{Budget: 60, Depth: 1}).Do(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	var causes []string
	for _, f := range r.Findings {
		causes = append(causes, f.Cause.Difference.String()+"\n"+cause.Describe(f.Cause)+"\n"+strings.Join(f.Why, "\n")+"\n"+strings.Join(f.Narrative, "; "))
	}
	slices.Sort(causes)
	want := []string{
		`set-controller leaves out: patch ConfigMap default/a, which sets metadata.annotations.secret, not knowing a Secret
set-controller skips a write (patch ConfigMap default/a, which sets metadata.annotations.secret) while its cache is stale (it lacks a Secret)
When the controller acted at 10.005s, its cache did not have Secret default/a, which was created at 9s.
The failure needs a delay of 5s; it does not occur with 1s.
In a real cluster, this fault corresponds to a slightly late watch event, as on any busy API server or controller.
set-controller: deliver Secret default/a ADDED #1 comes 5s late`,
		`set-controller makes one too many: create Pod, number 2, not knowing a Pod
set-controller makes an extra write (create Pod, number 2) while its cache is stale (it lacks a Pod)
When the controller acted at 10.007s, its cache did not have Pod default/a-47gv8, which was created at 10.003s.
In a real cluster, this fault corresponds to a slightly late watch event, as on any busy API server or controller.
set-controller: deliver Pod default/a-47gv8 ADDED #1 comes 5ms late`,
	}
	if diff := cmp.Diff(want, causes); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// One race is one cause whichever of four checks detects it, with or without a queue and a log.
// Each check has its own scenario, because the first would hide the others.
func TestOneRaceFourChecks(t *testing.T) {
	const pods, served = `pods().filter(p, p.metadata.name.startsWith("a-")).size()`, `pod("default/a").?metadata.?labels.?page.hasValue()`
	twins := []string{
		"never: '" + pods + " > 1'",
		"always: '" + pods + " < 2'",
		"atMost: [{count: 1, kind: Pod, by: set-controller}]",
		"eventually: '" + pods + " == 1', lasting: true, within: 5s, of: 10s",
	}
	unserved := []string{
		"eventually: '" + served + "', within: 1s, of: page-a",
		"eventually: '" + served + "', lasting: true, within: 1s, of: page-a-again",
		`never: 'configmap("default/b") != null && !` + served + "'",
		`always: 'configmap("default/b") == null || ` + served + "'",
	}
	const warned, kept = `pod("default/b").?metadata.?labels.?leave.hasValue()`, `pod("default/b").?metadata.?finalizers.hasValue()`
	unwarned := []string{ // the controller omits the "leave" label; its other writes then violate the first three checks
		"never: '" + kept + " && !" + warned + "'",
		"always: '!" + kept + " || " + warned + "'",
		`never: 'configmap("default/b") != null && !` + warned + "'",
		"eventually: '" + warned + "', within: 5s, of: 6s",
	}
	for _, c := range []struct {
		path, variant, late string
		subject             run.RunnableController
		checks              []string
	}{
		{"testdata/children.yaml", "none", "set-controller: deliver Pod default/a-47gv8 ADDED #1", children, twins},
		{"testdata/children.yaml", "wrapped", "set-controller: deliver Pod default/a-47gv8 ADDED #1", children, twins},
		{"testdata/children.yaml", "logs", "set-controller: deliver Pod default/a-47gv8 ADDED #1", children, twins},
		{"testdata/guests.yaml", "none", "host: deliver Node node-b MODIFIED #1", host, unwarned},
		{"testdata/guests.yaml", "logs", "host: deliver Node node-b MODIFIED #1", host, unwarned},
		{webScenario, "none", "web-controller: deliver Pod default/a ADDED #1", web, unserved},
	} {
		text, err := os.ReadFile(c.path)
		if err != nil {
			t.Fatal(err)
		}
		loaded, _, _ := strings.Cut(string(text), "expect:")
		loaded = regexp.MustCompile(`(?m)^  name: .*`).ReplaceAllString(loaded, "  name: story")
		causes := map[string]cause.Cause{}
		for i, check := range c.checks {
			p := playerFor(t, scenarioFile(t, fmt.Sprintf("%sexpect: [{name: check-%d, %s}]\nverdicts: {green: [none, all]}\n", loaded, i, check)), c.variant, c.subject)
			o := p.PlayOne(fault.Schedule{{Point: c.late, Delay: time.Second}})
			if !o.Red || p.reference.outcome.Red {
				t.Errorf("%s: want it to fail by the race, and only then: %s", check, p.reference.outcome.message)
			}
			causes[o.Cause.ID()] = o.Cause
		}
		if len(causes) != 1 {
			t.Errorf("%s, variant %s: want one cause, found %v", c.path, c.variant, causes)
		}
	}
}
