package try

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/search"
)

// quietSession returns a session whose notices go to out.
func quietSession(t *testing.T, out *strings.Builder) *session {
	return &session{
		Options:  &Options{OnNotice: func(n Notice) { out.WriteString(n.String()) }},
		operator: &discover.Operator{Dir: t.TempDir()}, project: &project.File{}, noticed: map[any]bool{},
	}
}

func TestNoOpUpdatesAreReportedOnce(t *testing.T) {
	var run engine.Trace
	for range 9 {
		run.Steps = append(run.Steps, engine.Step{Point: engine.Point{Process: discover.ProgramName, Verb: "update", Kind: "Service", Object: "a/b"}, Outcome: "200"})
	}
	s, sc := quietSession(t, new(strings.Builder)), &workload.Scenario{Name: "gear-created", Sample: &discover.Sample{}}
	if first, second := s.remarks(sc, &run), s.remarks(sc, &run); len(first) != 1 || !strings.Contains(first[0], "no-op updates of the same Service") || second != nil {
		t.Errorf("got %q and %q", first, second)
	}
}

func TestSymptomIgnoresNumbersAndWrapping(t *testing.T) {
	a := symptomOf("c", "creates web-x7k2q at 1.5s: expected\n  at most 1\nmore")
	if b := symptomOf("c", "creates web-9xrkr at 20ms:\n  expected at most\n  2"); a != b {
		t.Errorf("%q and %q differ", a, b)
	}
	if b := symptomOf("c", "creates db at 1s: expected at most 1"); a == b {
		t.Errorf("another object has the same symptom %q", b)
	}
}

func TestCollectorAppliesTheBaselineToWholeFindings(t *testing.T) {
	failure := func(write, message string) *search.Finding {
		cause := search.Cause{Check: "same-end"}
		if write != "" {
			cause.Difference = &search.Difference{Write: write}
		}
		return &search.Finding{ID: cause.ID(), Cause: cause, Message: message}
	}
	stale, lost, faultFree := failure("stale", "two pods"), failure("lost", "two pods"), failure("", "no service")
	c := collector{baseline: []search.Known{
		{ID: lost.ID}, {ID: faultFree.ID, Scenario: "a"}, {ID: "00000000", Budget: 5},
	}}
	a, b := &search.Report{Scenario: "a", Budget: 5}, &search.Report{Scenario: "b", Budget: 5}
	for _, seen := range []struct {
		in *search.Report
		f  *search.Finding
	}{{a, stale}, {b, lost}, {b, failure("stale", "other words")}, {a, faultFree}, {b, failure("", "no secret")}} {
		c.add(seen.in, seen.f, member{seen.f.ID, seen.in.Scenario})
	}
	reports := c.reports(true)
	got := [][3]int{}
	for _, r := range reports {
		got = append(got, [3]int{len(r.Findings), r.New(), len(r.Gone)})
	}
	if diff := cmp.Diff([][3]int{{2, 0, 1}, {1, 1, 0}}, got); diff != "" {
		t.Errorf("findings, new and gone (-want +got):\n%s", diff)
	}
	if gone := c.reports(false)[0].Gone; gone != nil {
		t.Errorf("a search of some kinds calls %v gone", gone)
	}
}

// An accepted race must not hide a failure with the same symptom that needs no fault.
func TestFaultFreeFailureIsNeverPartOfARace(t *testing.T) {
	race := search.Finding{ID: "0000000a", Cause: search.Cause{Check: "same-end"}, Message: "no pod", Schedule: []engine.Fault{{Point: "a"}}}
	always := search.Finding{ID: "0000000b", Cause: race.Cause, Message: race.Message}
	c, r := collector{baseline: []search.Known{{ID: race.ID}}}, &search.Report{Scenario: "a"}
	c.add(r, &race, member{race.ID, "a"})
	if _, isNew := c.add(r, &always, member{always.ID, "a"}); !isNew || always.Known != nil {
		t.Errorf("new is %v, and known %v", isNew, always.Known)
	}
}

func TestMergePod(t *testing.T) {
	base := lockstep.Pod{Args: []string{"-a"}, Namespace: "old", Env: map[string]string{"SAME": "1", "EDITED": "1", "REMOVED": "1"}}
	edited := lockstep.Pod{Args: []string{"-a", "-mine"}, Namespace: "old", Env: map[string]string{"SAME": "1", "EDITED": "mine", "ADDED": "mine"}}
	current := lockstep.Pod{Args: []string{"-b"}, Namespace: "new", Env: map[string]string{"SAME": "2", "EDITED": "2", "REMOVED": "2"}}
	want := lockstep.Pod{Args: []string{"-b", "-mine"}, Namespace: "new", Env: map[string]string{"SAME": "2", "EDITED": "mine", "ADDED": "mine"}}
	if got := mergePod(&base, edited, current); !samePod(&want, got) {
		t.Errorf("got %+v", got)
	}
	if got := mergePod(nil, edited, current); !samePod(&edited, got) {
		t.Errorf("without a base: got %+v", got)
	}
}

func TestOriginOf(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a.yaml")
	for name, test := range map[string]struct {
		change func(string) string
		want   origin
	}{
		"unchanged":          {func(s string) string { return s }, generated},
		"CRLF and BOM":       {func(s string) string { return "\ufeff" + strings.ReplaceAll(s, "\n", "\r\n") }, generated},
		"edited":             {func(s string) string { return s + "b: 2\n" }, edited},
		"a license above":    {func(s string) string { return "# Copyright\n" + s }, edited},
		"without the header": {func(string) string { return "a: 1\n" }, handWritten},
	} {
		t.Run(name, func(t *testing.T) {
			text := test.change(header(path, []byte("a: 1\n")) + "\na: 1\n")
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			if got, err := originOf(path); got != test.want || err != nil {
				t.Errorf("got %v, %v; want %v", got, err, test.want)
			}
			written, err := writeGenerated(path, []byte("a: 3\n"))
			if after, _ := os.ReadFile(path); err != nil || written != (test.want == generated) || written == (string(after) == text) {
				t.Errorf("written is %v, error %v, and the file has\n%s", written, err, after)
			}
		})
	}
}
