package checkout

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/backport"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// An Ownership reports which patch fixes which scenario.
type Ownership struct {
	Patches  []Owner
	Findings []Finding
	Results  []report.Result
	Warning  string // why runs may be nondeterministic; see Subject.Warning
	// Remaining explains the failures that the gate accepts.
	Remaining backport.BugList
}

// An Owner is a patch and the scenarios whose verdict (pass or fail) it changes.
type Owner struct {
	Name, Path string
	// Owns lists the scenarios that pass with all patches and fail with all but this one.
	Owns []string
	// Helps lists the other scenarios that fail without patches and pass with only this one.
	Helps []string
	// Breaks lists the scenarios that pass without this patch and fail with it, in either of these comparisons.
	Breaks []string
	// Judged is true if some pair of patch sets that ran differs by exactly this patch.
	Judged bool
}

// Inert reports whether the patch makes no difference to any scenario's verdict.
func (o Owner) Inert() bool { return o.Judged && len(o.Owns)+len(o.Helps)+len(o.Breaks) == 0 }

// A Finding is a reason why `vmreplay gate` rejects a patch series.
type Finding struct {
	Check string // CheckInert, CheckControl, CheckVerdict or CheckRun
	Text  string
	// Patch is the name of the patch that a CheckInert finding is about.
	Patch string
}

// The checks that `vmreplay gate` applies to a patch series.
const (
	CheckInert   = "inert-patch" // every patch changes whether some scenario passes
	CheckControl = "control"     // the control scenarios pass with every patch set
	CheckVerdict = "verdict"     // every verdict is the one that the scenario expects
	CheckRun     = "run"         // no run hangs or is nondeterministic
)

// Judge evaluates the results of all patch sets, and returns which scenarios each patch fixes and
// the findings. controls names the control scenarios, which must pass with every set. inert names
// the patches that are allowed to change no verdict. Naming a patch that does change one is also a
// finding, so that the list stays current.
func (s *Subject) Judge(results []report.Result, controls, inert []string) (*Ownership, error) {
	for _, name := range inert {
		if !slices.ContainsFunc(s.Patches, func(p Patch) bool { return p.Name == name }) {
			return nil, nearest.Unknown("--allow-inert: unknown patch", name, s.names())
		}
	}
	o := &Ownership{Results: results, Warning: s.Warning, Remaining: backport.Of(results, s.Known)}
	for _, r := range results {
		o.judgeRun(r, slices.Contains(controls, r.Scenario))
	}
	for i, p := range s.Patches {
		owner := s.owner(i, results)
		o.Patches = append(o.Patches, owner)
		allowed := slices.Contains(inert, p.Name)
		switch {
		case owner.Inert() && !allowed:
			o.addInert(p, "%s changes no verdict: %s", p.Path, s.explainInert(i))
		case !owner.Inert() && owner.Judged && allowed:
			o.addInert(p, "%s is listed under --allow-inert, but changes the verdict of %s", p.Path, strings.Join(slices.Concat(owner.Owns, owner.Helps, owner.Breaks), ", "))
		}
	}
	return o, nil
}

func (s *Subject) names() []string {
	var all []string
	for _, p := range s.Patches {
		all = append(all, p.Name)
	}
	return all
}

func (o *Ownership) add(check, format string, args ...any) {
	o.Findings = append(o.Findings, Finding{Check: check, Text: fmt.Sprintf(format, args...)})
}

func (o *Ownership) addInert(p Patch, format string, args ...any) {
	o.Findings = append(o.Findings, Finding{Check: CheckInert, Text: fmt.Sprintf(format, args...), Patch: p.Name})
}

func (o *Ownership) judgeRun(r report.Result, control bool) {
	switch {
	case r.Status == report.Hung || r.Status == report.Nondeterministic:
		o.add(CheckRun, "%s, patch set %s: %s: %s", r.Scenario, r.Variant, r.Status, r.Detail)
	case control && !r.Green():
		o.add(CheckControl, "%s is a control, but red with patch set %s: %s", r.Scenario, r.Variant, failures(r))
	case !r.AsExpected():
		o.add(CheckVerdict, "%s, patch set %s: %s", r.Scenario, r.Variant, r.Unexpected)
	}
}

func failures(r report.Result) string {
	var all []string
	for _, c := range r.Checks {
		if !c.OK {
			all = append(all, c.Name+": "+c.Message)
		}
	}
	return strings.Join(all, "; ")
}

// owner compares the runs with and without one patch.
func (s *Subject) owner(i int, results []report.Result) Owner {
	o := Owner{Name: s.Patches[i].Name, Path: s.Patches[i].Path}
	compare := func(from, to string, fixes *[]string, known []string) {
		before, after := s.verdicts(from, results), s.verdicts(to, results)
		for _, r := range results {
			b, okB := before[r.Scenario]
			a, okA := after[r.Scenario]
			o.Judged = o.Judged || okB && okA
			list := fixes
			if b {
				list = &o.Breaks
			}
			if okB && okA && a != b && !slices.Contains(*list, r.Scenario) && (b || !slices.Contains(known, r.Scenario)) {
				*list = append(*list, r.Scenario)
			}
		}
	}
	compare(without+o.Name, All, &o.Owns, nil)
	compare(None, only+o.Name, &o.Helps, o.Owns)
	return o
}

// verdicts maps each scenario to whether it passed with a patch set. The results may use another
// name for a set with the same patches.
func (s *Subject) verdicts(name string, results []report.Result) map[string]bool {
	set, err := parseSet(s.Patches, name)
	if err != nil {
		return nil
	}
	green := map[string]bool{}
	for _, r := range results {
		i := slices.IndexFunc(s.Sets, func(o Set) bool { return o.Name == r.Variant })
		if i >= 0 && s.Sets[i].same(set) {
			green[r.Scenario] = r.Green()
		}
	}
	return green
}
