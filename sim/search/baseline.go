package search

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"

	"go.yaml.in/yaml/v3"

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
	// Budget and Depth are those of a search which finds it: a smaller one cannot tell that it is gone.
	Budget int `json:"budget"`
	Depth  int `json:"depth"`
}

// What a page has in the place of a reason and an owner.
const blankReason, blankOwner = "WHY", "WHO"

// ReadBaseline reads the file in which a project keeps the causes that it knows.
func ReadBaseline(path string) (all []Known, err error) {
	scope := syntax.NewScope(syntax.Catalog{})
	seen := map[[2]string]syntax.Pos{}
	dir, name := filepath.Split(path)
	if r := scope.Open(story.OnDisk(filepath.Clean(dir)), name); r != nil && r.IsA(story.APIVersion, "Baseline") {
		r.Read(r.Root, syntax.Mapping{What: "the baseline", Fields: append(r.Header(story.APIVersion, "Baseline"),
			syntax.List(r, "causes", "the causes that are known", &all, func(k *Known) syntax.Mapping { return k.read(r, seen) }).Needed(),
		)})
	}
	return all, scope.Finish(path)
}

// read reads an entry. seen has where those before it stand.
func (k *Known) read(r *syntax.Reader, seen map[[2]string]syntax.Pos) syntax.Mapping {
	var at syntax.Pos
	k.Budget, k.Depth = DefaultBudget, DefaultDepth
	filled := func(blank, what string) func(syntax.Name) {
		return func(n syntax.Name) {
			if n.Text == blank {
				r.Errorf(n.Pos, "expected %s, found the blank %s", what, blank)
			}
		}
	}
	id := r.Text("id", "its identifier, as explore prints it", &k.ID)
	id.Read = func(n *yaml.Node) { // to YAML some are numbers
		if k.ID = n.Value; !identifier.MatchString(k.ID) {
			r.Errorf(r.Pos(n), "id: expected eight hexadecimal digits, as explore prints them, found %s", syntax.Describe(n))
		}
		r.Later(func() {
			if before, twice := seen[[2]string{k.ID, k.Scenario}]; twice {
				r.Errorf(at, "expected each cause once, found %s of %s in line %d already", k.ID, k.Scenario, before.Line)
			}
			seen[[2]string{k.ID, k.Scenario}] = at
		})
	}
	return syntax.Mapping{What: "the cause", At: &at, Fields: syntax.Fields{
		id.Needed(),
		r.Text("scenario", "the name of the scenario that was searched", &k.Scenario).Needed(),
		r.Int("budget", "that of a search which finds it; a smaller one does not call it gone", &k.Budget, 1),
		r.Int("depth", "that of such a search", &k.Depth, 1),
		r.Name("reason", "why it is accepted for now", &k.Reason, filled(blankReason, "why it is accepted for now")).Needed(),
		r.Name("owner", "who mends it", &k.Owner, filled(blankOwner, "who mends it")).Needed(),
	}}
}

var identifier = regexp.MustCompile(`^[0-9a-f]{8}$`)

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

// settleGone calls gone what was missed, once no other shard can find it, unless it takes a
// larger search.
func (r *Report) settleGone() {
	if len(r.Shards) < r.Of {
		return
	}
	missed := r.Missed
	r.Missed = nil
	for _, k := range missed {
		if k.Budget <= r.Budget && k.Depth <= r.Depth {
			r.Gone = append(r.Gone, k)
		} else {
			r.Missed = append(r.Missed, k)
		}
	}
}

// unmet are the causes of the baseline that the whole search is too small for.
func (r *Report) unmet() []Known {
	if len(r.Shards) < r.Of {
		return nil
	}
	return r.Missed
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

// Baseline tells of the causes that were not found, a line each.
func (r *Report) Baseline() (lines []string) {
	for _, k := range r.Gone {
		lines = append(lines, fmt.Sprintf("gone: %s (%s, %s): it can leave the baseline", k.ID, k.Reason, k.Owner))
	}
	for _, k := range r.unmet() {
		lines = append(lines, fmt.Sprintf("not met: %s (%s, %s): it takes budget %d and depth %d to say that it is gone", k.ID, k.Reason, k.Owner, k.Budget, k.Depth))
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
