package finding

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Known is an entry of a baseline file: a finding that a search reports but does not fail for.
type Known struct {
	ID string `json:"id"`
	// Scenario restricts the entry to one scenario. If it is empty, the entry holds for all.
	Scenario string `json:"scenario"`
	// Test, if set, is the test that the finding of a suite fails. It tells apart the races at equal lines of two specs.
	Test   string `json:"test,omitempty"`
	Reason string `json:"reason"`
	Owner  string `json:"owner"`
	// Budget and Depth are the settings of a search that finds this finding. If a smaller search
	// misses the finding, that does not show that it is fixed.
	Budget int `json:"budget"`
	Depth  int `json:"depth"`
}

// Covers reports whether the entry accepts the finding id in a scenario.
func (k *Known) Covers(id, scenario string) bool {
	return k.ID == id && (k.Scenario == "" || k.Scenario == scenario)
}

// blankReason and blankOwner are placeholders, for the user to replace, in the baseline entry that
// the HTML report suggests.
const blankReason, blankOwner = "WHY", "WHO"

// ReadBaseline reads a baseline file.
func ReadBaseline(path string) (all []Known, err error) {
	scope := syntax.NewScope(syntax.Catalog{})
	seen := map[[2]string]syntax.Pos{}
	dir, name := filepath.Split(path)
	if r := scope.Open(scenario.OnDisk(filepath.Clean(dir)), name); r != nil && !isNewer(r) && r.IsA(scenario.APIVersion, "Baseline") {
		r.Read(r.Root, syntax.Mapping{What: "the baseline", Fields: append(r.Header(scenario.APIVersion, "Baseline"),
			syntax.List(r, "causes", "the accepted findings", &all, func(k *Known) syntax.Mapping { return k.read(r, seen) }).Needed(),
		)})
	}
	return all, scope.Finish(path)
}

// isNewer reports an error if the file has a version of the format that this release does not know.
func isNewer(r *syntax.Reader) bool {
	if r.Root.Kind != yaml.MappingNode {
		return false
	}
	n := r.Field(r.Root, "apiVersion")
	if n == nil || n.Value == scenario.APIVersion || !strings.HasPrefix(n.Value, "vmreplay/v") {
		return false
	}
	r.Errorf(r.Pos(n), "expected apiVersion: %s, found %s: a newer release wrote this baseline; upgrade vmreplay", scenario.APIVersion, n.Value)
	return true
}

// read declares the fields of an entry. seen holds the positions of the earlier entries.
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
	id := r.Text("id", "the ID that try or explore prints", &k.ID)
	id.Read = func(n *yaml.Node) { // YAML reads some IDs as numbers
		k.ID = n.Value
		if !identifier.MatchString(k.ID) {
			r.Errorf(r.Pos(n), "id: expected eight hexadecimal digits, as explore prints them, found %s", syntax.Describe(n))
		}
		r.Later(func() {
			if before, twice := seen[[2]string{k.ID, k.Scenario}]; twice {
				r.Errorf(at, "expected each cause once, found %s in line %d already", strings.TrimSuffix(fmt.Sprintf("%s of %s", k.ID, k.Scenario), " of "), before.Line)
			}
			seen[[2]string{k.ID, k.Scenario}] = at
		})
	}
	return syntax.Mapping{What: "the cause", At: &at, Fields: syntax.Fields{
		id.Needed(),
		r.Text("scenario", "the scenario for which the entry holds; without it, all", &k.Scenario),
		r.AnyText("test", "the test that fails, which the entry follows if another spec gains or loses an equal line", &k.Test),
		r.Int("budget", "the budget of a search that finds it; a smaller search does not call it gone", &k.Budget, 1),
		r.Int("depth", "the depth of that search", &k.Depth, 1),
		r.Name("reason", "why it is accepted", &k.Reason, filled(blankReason, "why it is accepted")).Needed(),
		r.Name("owner", "who will fix it", &k.Owner, filled(blankOwner, "who will fix it")),
	}}
}

var identifier = regexp.MustCompile(`^[0-9a-f]{8}$`)

// Compare marks the findings that the baseline accepts, and records the entries for this scenario
// that were not found. A search that ended early or had inconclusive runs records none. Entries
// without a scenario are never recorded, because another scenario may still find them.
func (r *Report) Compare(known []Known) {
	for _, k := range known {
		found := false
		for i := range r.Findings {
			f := &r.Findings[i]
			if !f.Identity().Matches(k.ID, k.Test) {
				continue
			}
			found = true
			if k.Covers(k.ID, r.Scenario) {
				f.accept(&k)
			} else if f.Known == nil {
				f.KnownUnder = k.Scenario
			}
		}
		if !found && k.Scenario == r.Scenario && !r.Interrupted && len(r.NoVerdict) == 0 {
			r.Missed = append(r.Missed, k)
		}
	}
	r.settleGone()
}

// settleGone moves baseline entries from Missed (not found) to Gone (considered fixed) once the
// reports of all shards are merged, if the search was at least as large as the one that found them.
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

// unconfirmed returns the baseline entries that the search did not find, but for which it was too
// small to show that they are fixed.
func (r *Report) unconfirmed() []Known {
	if len(r.Shards) < r.Of {
		return nil
	}
	return r.Missed
}

// New returns the number of findings that the baseline does not accept, without the doubtful ones.
func (r *Report) New() int {
	n := 0
	for i := range r.Findings {
		if r.Findings[i].Known == nil && r.Findings[i].Doubt == "" {
			n++
		}
	}
	return n
}

// accept records a baseline entry that accepts the finding. Of several entries, it keeps the one with the
// lowest ID, whichever comes first.
func (f *Finding) accept(k *Known) {
	if f.Known == nil || k.ID <= f.Known.ID {
		f.Known, f.KnownUnder = k, ""
	}
}
