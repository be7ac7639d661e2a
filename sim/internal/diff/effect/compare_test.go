package effect

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// A scripted case writes a ConfigMap. On the working tree, each action "FIELD=VALUE@LINE" sets a field and runs a line. Without a
// value it only runs the line, and the value "?" is random.
type scripted struct {
	t       *testing.T
	actions []string
	source  CaseSource
	runs    *int
	// unapplied is the first attempt in which a fault has no effect on the base.
	unapplied uint64
}

func (c scripted) Input() CaseInput {
	return CaseInput{Source: c.source, Text: strings.Join(c.actions, " "), Size: len(c.actions)}
}

func (c scripted) Run(_ *loop.T, side coverage.Side, attempt uint64) *behaviour.Observation {
	*c.runs++
	r, data := &behaviour.Observation{Processes: []string{"operator"}}, map[string]string{}
	for _, action := range c.actions {
		setting, line, _ := strings.Cut(action, "@")
		field, value, _ := strings.Cut(setting, "=")
		if value == "?" {
			data[field] = fmt.Sprint("r", attempt, "s", side)
		} else if value != "" && side == coverage.Head {
			data[field] = value
		}
		block, _ := strconv.ParseUint(line, 10, 64)
		r.Blocks = append(r.Blocks, block)
	}
	r.Trace = statetest.Trace(c.t, "operator ConfigMap c data: "+jsonobj.Format(data))
	if r.Trace.End = time.Minute; side == coverage.Base && attempt >= c.unapplied {
		r.Unapplied = []string{"a fault"}
	}
	return r
}

func (c scripted) Shrink(_ time.Duration, keeps func(SharedCase) bool) {
	for i := len(c.actions) - 1; i >= 0 && c.source == History; i-- {
		fewer := c
		if fewer.actions = slices.Delete(slices.Clone(c.actions), i, i+1); keeps(fewer) {
			c = fewer
		}
	}
}

func (scripted) Scenario(*behaviour.Observation) (*yamledit.Document, error) {
	return yamledit.Parse([]byte("metadata: {}\nexpect: [{name: unrelated}]"))
}

// compareAll compares cases side by side, and returns the sheet and the number of runs.
func compareAll(t *testing.T, source CaseSource, unapplied uint64, cases ...string) (s *Sheet, runs int) {
	s = sheetOfFunctions("f", "g")
	var tasks []loop.Task
	for _, actions := range cases {
		tasks = append(tasks, func(task *loop.T) {
			s.Compare(task, scripted{t, strings.Fields(actions), source, &runs, unapplied}, nil, nil)
		})
	}
	if err := (&loop.Loop{Jobs: 2}).Do(t.Context(), func(task *loop.T) { task.All(tasks...) }); err != nil {
		t.Fatal(err)
	}
	return s, runs
}

func TestCompareExaminesEachDifferenceOnce(t *testing.T) {
	for name, c := range map[string]struct {
		source      CaseSource
		cases, want []string
		runs        int
	}{
		"alike":                      {History, []string{"a@10"}, nil, 2},
		"known":                      {Spec, []string{"a=x@10", "a=y@10"}, []string{"a=x@10"}, 8},
		"random":                     {Spec, []string{"a=?@10", "a=?@10", "a=?@10", "a=?@10"}, nil, 12},
		"shrunk":                     {History, []string{"b@20 a=x@10"}, []string{"a=x@10"}, 12},
		"cheaper":                    {Spec, []string{"b a=x@10", "a=x@10"}, []string{"a=x@10"}, 10},
		"beside a known one":         {Spec, []string{"a=x@10", "a=x@10 b=x@20"}, []string{"a=x@10", "a=x@10 b=x@20"}, 12},
		"same field, other value":    {Spec, []string{"a=x@10", "a=x@10 a=y@20"}, []string{"a=x@10", "a=x@10 a=y@20"}, 12},
		"same value, other code":     {Spec, []string{"a=x@10", "a=x@20"}, []string{"a=x@10", "a=x@20"}, 12},
		"with a refactored function": {Spec, []string{"a=x@10", "a=x@10 b@20"}, []string{"a=x@10"}, 8},
	} {
		for range 2 {
			s, runs := compareAll(t, c.source, behaviour.AllAttempts, c.cases...)
			var got []string
			for _, e := range s.Examples {
				got = append(got, e.Case.Input().Text)
			}
			if !slices.Equal(got, c.want) || runs != c.runs || len(s.Gaps) > 0 {
				t.Errorf("%s: want %q in %d runs, got %q in %d, and the gaps %v", name, c.want, c.runs, got, runs, s.Gaps)
			}
		}
	}
}

func TestACaseWhoseFaultDoesNotFireIsNotCompared(t *testing.T) {
	for from := range 2 {
		s, _ := compareAll(t, History, uint64(from), "a=x@10")
		if r := s.Report(); r.Functions[0].Outcome != NotCompared || len(r.Gaps) != from {
			t.Errorf("from attempt %d: got %s", from, r.Headline)
		}
	}
}

func TestManyDifferencesLeaveRunsForAnotherFunction(t *testing.T) {
	var cases []string
	for i := range 200 {
		cases = append(cases, fmt.Sprintf("a%d=x@10", i))
	}
	s, _ := compareAll(t, Spec, behaviour.AllAttempts, append(cases, "b=x@20")...)
	if got := s.Report().Headline; s.spent > usualRuns+4 || len(s.Unanswered()) > 0 || !strings.Contains(got, "some differences were not examined") {
		t.Errorf("got %q after %d runs", got, s.spent)
	}
}

func TestSaveReplacesNoFile(t *testing.T) {
	dir := t.TempDir()
	own := filepath.Join(dir, "configmap-a.yaml")
	if err := os.WriteFile(own, []byte("mine"), 0o600); err != nil {
		t.Fatal(err)
	}
	s, _ := compareAll(t, History, behaviour.AllAttempts, "a=x@10")
	for range 2 {
		paths, _, err := s.Save(dir)
		if err != nil || !slices.Equal(paths, []string{filepath.Join(dir, "configmap-a-2.yaml")}) {
			t.Fatal(paths, err)
		}
		text, _ := os.ReadFile(paths[0])
		if kept, _ := os.ReadFile(own); string(kept) != "mine" || !strings.Contains(string(text), `.data.a == "x"`) || strings.Contains(string(text), "unrelated") {
			t.Errorf("got %s beside %s", text, kept)
		}
	}
	if _, _, err := s.Save(own); err == nil {
		t.Error("want an error for a file in the place of the folder")
	}
	s, _ = compareAll(t, Spec, behaviour.AllAttempts, "a=x@10")
	if paths, skipped, _ := s.Save(dir); len(paths) > 0 || !strings.Contains(fmt.Sprint(skipped), "example 1: a spec") {
		t.Errorf("want the spec skipped, got %q and %q", paths, skipped)
	}
}
