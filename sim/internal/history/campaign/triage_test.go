package campaign

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
)

// A bench is a Triage that keeps its findings in a temporary folder.
type bench struct {
	*triage.Triage
	Folders *workspace.Folders
	t       *testing.T
	stop    context.CancelFunc
	printed []string
}

func newBench(t *testing.T) *bench {
	t.Helper()
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(cancel)
	b := &bench{t: t, stop: cancel}
	log := &render.Log{OnFinding: func(text string) { b.printed = append(b.printed, text) }}
	operator := &discover.Operator{Dir: t.TempDir(), Programs: []discover.Program{{}}}
	subject, scratch := &setup.OperatorUnderTest{Operator: operator, Project: &project.File{}, Installing: true}, &setup.RunFolder{Dir: t.TempDir()}
	b.Folders = &workspace.Folders{Log: log, Subject: subject, Scratch: scratch, Permissions: &setup.Permissions{}, Found: t.TempDir()}
	b.Triage = &triage.Triage{
		Log: log, Scope: stop.NewScope(ctx), Workspace: workspace.Output{Folders: b.Folders, Settings: &explore.Session{}}, TempDir: scratch.Dir,
		Findings: &triage.Findings{},
	}
	return b
}

// A fixedDraft is a scenario that needs no run.
type fixedDraft struct{}

func (fixedDraft) Render(*finding.Finding, string) ([]byte, error) {
	return []byte("given: {objects: []}\nuntil: 1s\n"), nil
}

func (fixedDraft) Verify(*finding.Finding) error { return nil }

// stated returns a failure whose trigger, effect and cause repeat its title.
func stated(id, title string, level consequence.Level) *finding.Finding {
	account := render.Account{Title: title, Effect: []string{"effect: " + title}, Conduct: []string{"cause: " + title}}
	return finding.New(&finding.Evidence{
		Trigger: []string{"trigger: " + title},
		Stated:  &finding.Statement{ID: id, Cause: cause.Cause{Check: "same-end"}, Consequence: level, Account: account},
	})
}

func (b *bench) report(scenario string, f *finding.Finding) {
	b.t.Helper()
	v := &loop.Violation{About: &finding.Report{Scenario: scenario, Variant: "none"}, Finding: f, Draft: fixedDraft{}, Judge: func(*loop.Violation, *finding.Finding) {}}
	if err := b.Report(v).Unsaved; err != nil {
		b.t.Fatal(err)
	}
}

// summary returns the number, the ID, the title, the rank and the doubt of each finding in the result.
func (b *bench) summary() (lines []string) {
	reports, _ := b.Result(true, false, new(explore.Session).Describe)
	for _, f := range finding.Summarize(reports).Findings {
		lines = append(lines, strings.TrimSpace(fmt.Sprintln(f.Number, f.ID, f.Title, f.Consequence, f.Doubt)))
	}
	return lines
}

// kept returns the text of each kept scenario.
func (b *bench) kept() (texts []string) {
	b.t.Helper()
	paths, err := filepath.Glob(filepath.Join(b.Folders.Found, "*.yaml"))
	if err != nil {
		b.t.Fatal(err)
	}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			b.t.Fatal(err)
		}
		texts = append(texts, string(text))
	}
	return texts
}

func TestALaterFailureChangesAFindingUnderItsNumber(t *testing.T) {
	for _, c := range []struct{ name, doubt, notice string }{
		{"it proves the finding", "an answer", "finding 1 (0000000a) is no longer doubtful, and is ranked outage: No pod runs\n"},
		{"it is worse", "", "finding 1 (0000000a) is now ranked outage: No pod runs\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := newBench(t)
			first := stated("0000000a", "A label stays", consequence.Minor)
			first.Doubt = c.doubt
			b.report("edited", first)
			b.report("edited", stated("0000000b", "Two pods run", consequence.Drift))
			b.report("created", stated("0000000a", "No pod runs", consequence.Outage))
			b.report("deleted", stated("0000000a", "A port stays", consequence.Drift))
			if len(b.printed) != 3 || !strings.HasPrefix(b.printed[0], "1. A label stays") || !strings.HasPrefix(b.printed[2], c.notice) {
				t.Fatalf("expected two findings and the notice %q, found:\n%s", c.notice, strings.Join(b.printed, "\n"))
			}
			kept := b.kept()
			for _, part := range []string{"Trigger  trigger", "Effect   effect", "Cause    cause"} {
				if want := part + ": No pod runs"; !strings.Contains(b.printed[2], want) || len(kept) != 2 || !strings.Contains(kept[0], want) {
					t.Errorf("expected %q in the notice and in the first of two files, found:\n%s%q", want, b.printed[2], kept)
				}
			}
			if diff := cmp.Diff([]string{"1 0000000a No pod runs outage", "2 0000000b Two pods run drift"}, b.summary()); diff != "" {
				t.Errorf("the summary (-want +got):\n%s", diff)
			}
		})
	}
}

func TestAWorseFailureLeavesTheFileOfAnEarlierCommand(t *testing.T) {
	earlier, b := newBench(t), newBench(t)
	earlier.report("edited", stated("0000000a", "A label stays", consequence.Minor))
	b.Folders.Found = earlier.Folders.Found
	b.report("edited", stated("0000000a", "A label stays", consequence.Minor))
	b.report("created", stated("0000000a", "No pod runs", consequence.Outage))
	if kept := b.kept(); len(kept) != 2 {
		t.Errorf("expected both files, found %q", kept)
	}
}

func TestAFailureAfterTheStopIsReported(t *testing.T) {
	const needsTime = " more time to tell whether it is new"
	for _, c := range []struct {
		name    string
		prepare func(*bench)
		want    []string
	}{
		{"nothing is known", func(*bench) {}, []string{"1 0000000b No pod runs outage"}},
		{
			"the baseline may have it", func(b *bench) { b.Findings.Baseline = []finding.Known{{ID: "0000000a"}} },
			[]string{"1 0000000b No pod runs outage" + needsTime},
		},
		{
			"the base of a comparison may have it", func(b *bench) { b.Decide = func(triage.Arrival) triage.Decision { return triage.Announce } },
			[]string{"1 0000000b No pod runs outage" + needsTime},
		},
		{
			"an earlier finding may be it", func(b *bench) { b.report("edited", stated("0000000a", "A label stays", consequence.Drift)) },
			[]string{"1 0000000a A label stays drift", "2 0000000b No pod runs outage" + needsTime},
		},
		{
			"an earlier finding looks the same", func(b *bench) { b.report("edited", stated("0000000a", "No pod runs", consequence.Drift)) },
			[]string{"1 0000000a No pod runs drift"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := newBench(t)
			c.prepare(b)
			b.stop()
			b.report("created", stated("0000000b", "No pod runs", consequence.Outage))
			if diff := cmp.Diff(c.want, b.summary()); diff != "" || len(b.printed) != len(c.want) {
				t.Errorf("%d findings are printed; the summary (-want +got):\n%s", len(b.printed), diff)
			}
		})
	}
}

func TestDecisions(t *testing.T) {
	for decision, want := range map[triage.Decision][3]int{triage.Announce: {1, 1, 1}, triage.Withhold: {1, 0, 0}, triage.Drop: {0, 0, 0}} {
		b := newBench(t)
		var isNew []bool
		b.Decide = func(c triage.Arrival) triage.Decision {
			isNew = append(isNew, c.IsNew)
			return decision
		}
		for range 2 {
			b.report("created", stated("0000000a", "No pod runs", consequence.Outage))
		}
		if got := [3]int{len(b.Findings.Groups), len(b.printed), len(b.kept())}; got != want || !slices.Equal(isNew, []bool{true, decision == triage.Drop}) {
			t.Errorf("decision %d: expected %v recorded, printed and kept, found %v after the candidates %v", decision, want, got, isNew)
		}
	}
}

func TestAMinorFindingIsToldIfItIsAloneOrFails(t *testing.T) {
	for gate, fails := range map[consequence.Level]bool{consequence.Unknown: true, consequence.Minor: true, consequence.Drift: false} {
		b := newBench(t)
		b.FailOn, b.Layout.FoldMinor = gate, true
		b.report("edited", stated("0000000a", "A label stays", consequence.Minor))
		b.report("edited", stated("0000000b", "Two pods run", consequence.Drift))
		b.report("edited", stated("0000000c", "A port stays", consequence.Minor))
		if len(b.printed) != 3 || !strings.Contains(b.printed[0], "Trigger") || strings.Contains(b.printed[2], "Trigger") != fails {
			t.Errorf("with the gate %q, found:\n%s", gate, strings.Join(b.printed, "\n"))
		}
	}
}
