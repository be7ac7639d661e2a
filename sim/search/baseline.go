package search

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// A Known is a cause that is known and accepted for now: a search tells it, and does not
// fail for it.
type Known struct {
	ID       string `json:"id"`
	Scenario string `json:"scenario"`
	Reason   string `json:"reason"`
	Owner    string `json:"owner"`
}

// ReadBaseline reads the file in which a project keeps the causes that it knows.
func ReadBaseline(path string) (all []Known, err error) {
	scope := syntax.NewScope(syntax.Catalog{})
	dir, name := filepath.Split(path)
	if r := scope.Open(story.OnDisk(filepath.Clean(dir)), name); r != nil && r.IsA(story.APIVersion, "Baseline") {
		r.Read(r.Root, syntax.Mapping{What: "the baseline", Fields: append(r.Header(story.APIVersion, "Baseline"),
			syntax.List(r, "causes", "the causes that are known", &all, func(k *Known) syntax.Mapping {
				return syntax.Mapping{What: "the cause", Fields: syntax.Fields{
					r.Text("id", "its identifier, as explore prints it", &k.ID).Needed(),
					r.Text("scenario", "the name of the scenario that was searched", &k.Scenario).Needed(),
					r.Text("reason", "why it is accepted for now", &k.Reason).Needed(),
					r.Text("owner", "who mends it", &k.Owner).Needed(),
				}}
			}).Needed(),
		)})
	}
	return all, scope.Finish(path)
}

// Compare marks the findings that are known, and notes the known causes that are gone. A
// search that ended early, or has runs without a verdict, cannot tell those.
func (r *Report) Compare(known []Known) {
	for _, k := range known {
		i := slices.IndexFunc(r.Findings, func(f Finding) bool { return f.ID == k.ID })
		switch own := k.Scenario == r.Scenario; {
		case i >= 0 && own:
			r.Findings[i].Known, r.Findings[i].KnownUnder = &k, ""
		case i >= 0 && r.Findings[i].Known == nil:
			r.Findings[i].KnownUnder = k.Scenario
		case own && !r.Interrupted && len(r.NoVerdict) == 0:
			r.Missed = append(r.Missed, k)
		}
	}
	r.settleGone()
}

// settleGone calls gone what was missed, once no other shard can find it.
func (r *Report) settleGone() {
	if len(r.Shards) == r.Of {
		r.Gone, r.Missed = r.Missed, nil
	}
}

// Baseline is what a baseline says of a finding, if it says anything.
func (f *Finding) Baseline() []string {
	switch {
	case f.Known != nil:
		return []string{fmt.Sprintf("known: %s (%s)", f.Known.Reason, f.Known.Owner)}
	case f.KnownUnder != "":
		return []string{fmt.Sprintf("known under %s: renamed? Then change the scenario of %s in the baseline; if not, it needs an entry of its own", f.KnownUnder, f.ID)}
	}
	return nil
}

// Baseline tells of the causes that are gone, a line each.
func (r *Report) Baseline() (lines []string) {
	for _, k := range r.Gone {
		lines = append(lines, fmt.Sprintf("gone: %s (%s, %s): it can leave the baseline", k.ID, k.Reason, k.Owner))
	}
	return lines
}

// New is how many findings are in no baseline.
func (r *Report) New() int {
	n := 0
	for i := range r.Findings {
		if r.Findings[i].Known == nil {
			n++
		}
	}
	return n
}
