package search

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

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// Two races are two causes, and each is one, whichever checks see it: a controller that
// tells nothing of itself needs no more than what it writes.
func TestDifferences(t *testing.T) {
	p := playerFor(t, "testdata/children.yaml", "none", children)
	r, err := NewSearch(p, p.Runner(), Options{Budget: 60, Depth: 1}).Do(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	var causes []string
	for _, f := range r.Findings {
		causes = append(causes, f.Cause.Difference.String()+"\n"+strings.Join(f.Why, "\n")+"\n"+strings.Join(f.Story, "; "))
	}
	slices.Sort(causes)
	want := []string{
		`set-controller leaves out: patch ConfigMap default/a, which sets metadata.annotations.secret, not knowing a Secret
set-controller leaves out a write that it makes when nothing goes wrong: patch ConfigMap default/a, which sets metadata.annotations.secret.
At 10.005s, when it decided, its cache did not have Secret default/a, which is there since 9s.
It takes a delay of 5s: with 1s this does not happen.
In a real cluster that is a watch event that is late by a little, as on any busy API server or controller.
set-controller: deliver Secret default/a ADDED #1 comes 5s late`,
		`set-controller makes one too many: create Pod, number 2, not knowing a Pod
set-controller makes a write that it does not make when nothing goes wrong: create Pod, number 2.
At 10.007s, when it decided, its cache did not have Pod default/a-47gv8, which is there since 10.003s.
In a real cluster that is a watch event that is late by a little, as on any busy API server or controller.
set-controller: deliver Pod default/a-47gv8 ADDED #1 comes 5ms late`,
	}
	if diff := cmp.Diff(want, causes); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// One race is one cause whichever of four checks sees it, with or without a queue and a log.
// Each check has a story of its own, or the first would hide the others.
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
	unwarned := []string{ // a write is left out, and others break the first three
		"never: '" + kept + " && !" + warned + "'",
		"always: '!" + kept + " || " + warned + "'",
		`never: 'configmap("default/b") != null && !` + warned + "'",
		"eventually: '" + warned + "', within: 5s, of: 6s",
	}
	for _, c := range []struct {
		path, variant, late string
		subject             sim.Subject
		checks              []string
	}{
		{"testdata/children.yaml", "none", "set-controller: deliver Pod default/a-47gv8 ADDED #1", children, twins},
		{"testdata/children.yaml", "wrapped", "set-controller: deliver Pod default/a-47gv8 ADDED #1", children, twins},
		{"testdata/children.yaml", "logs", "set-controller: deliver Pod default/a-47gv8 ADDED #1", children, twins},
		{"testdata/guests.yaml", "none", "host: deliver Node node-b MODIFIED #1", host, unwarned},
		{"testdata/guests.yaml", "logs", "host: deliver Node node-b MODIFIED #1", host, unwarned},
		{webStory, "none", "web-controller: deliver Pod default/a ADDED #1", web, unserved},
	} {
		text, err := os.ReadFile(c.path)
		if err != nil {
			t.Fatal(err)
		}
		story, _, _ := strings.Cut(string(text), "expect:")
		story = regexp.MustCompile(`(?m)^  name: .*`).ReplaceAllString(story, "  name: story")
		causes := map[string]Cause{}
		for i, check := range c.checks {
			p := playerFor(t, storyFile(t, fmt.Sprintf("%sexpect: [{name: check-%d, %s}]\nverdicts: {green: [none, all]}\n", story, i, check)), c.variant, c.subject)
			o := p.PlayOne(fault.Schedule{{Point: c.late, Delay: time.Second}})
			if !o.Red || p.written.outcome.Red {
				t.Errorf("%s: want it to fail by the race, and only then: %s", check, p.written.outcome.wrong)
			}
			causes[o.Cause.ID()] = o.Cause
		}
		if len(causes) != 1 {
			t.Errorf("%s, variant %s: want one cause, found %v", c.path, c.variant, causes)
		}
	}
}
