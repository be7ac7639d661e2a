package finding

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// EmptyBaseline is the text of a baseline without entries.
const EmptyBaseline = `# Findings that do not fail vmreplay try or explore. --update-baseline adds and removes entries,
# and keeps the reasons, owners and comments that you write here.
apiVersion: vmreplay/v1alpha1
kind: Baseline
causes: []
`

// OpenBaseline returns the entries of the baseline at path, or none if path is "". With update, the file
// may be missing, and OpenBaseline checks that it can be written.
func OpenBaseline(path string, update bool) ([]Known, error) {
	if path == "" {
		if update {
			return nil, errors.New("--update-baseline: expected --baseline FILE to say which file to update")
		}
		return nil, nil
	}
	if update {
		if err := wholefile.Check(path); err != nil {
			return nil, fmt.Errorf("--update-baseline: %w", err)
		}
	}
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		if update {
			return nil, nil
		}
		return nil, fmt.Errorf("--baseline: there is no such file: %s; add --update-baseline to create it", path)
	}
	return ReadBaseline(path)
}

// MarkUnfound records an entry that no search found as gone, or as unconfirmed if the searches
// were smaller than the one that found it. reports are all the searches to which the entry
// applies. If one of them is incomplete, nothing is recorded.
func MarkUnfound(entry Known, reports []*Report) {
	if len(reports) == 0 || slices.ContainsFunc(reports, func(r *Report) bool { return r.Interrupted || len(r.NoVerdict) > 0 }) {
		return
	}
	r := slices.MaxFunc(reports, func(a, b *Report) int { return cmp.Compare(a.Budget, b.Budget) })
	r.Missed = append(r.Missed, entry)
	r.Compare(nil)
}

// A BaselineScope says for which scenarios a new entry holds.
type BaselineScope int

const (
	// AllScenarios suits a command that searches the whole project. Only such a command can later
	// call the entry gone.
	AllScenarios BaselineScope = iota
	// PerScenario adds one entry for each scenario that has the finding.
	PerScenario
)

// A BaselineUpdate counts the entries that UpdateBaseline added and removed, and those whose former IDs it replaced.
type BaselineUpdate struct{ Added, Removed, Migrated int }

// UpdateBaseline adds the new findings of the reports to the baseline at path, and removes the entries
// that are gone. An entry with a former ID of a finding gets the current one. Other entries and
// comments stay. The file is replaced atomically.
func UpdateBaseline(path string, reports []*Report, scope BaselineScope) (BaselineUpdate, error) {
	// Read the file again: it may have been edited during the search.
	existing, err := OpenBaseline(path, true)
	if err != nil {
		return BaselineUpdate{}, err
	}
	text, err := os.ReadFile(path)
	missing := errors.Is(err, fs.ErrNotExist)
	if missing {
		text = []byte(EmptyBaseline)
	} else if err != nil {
		return BaselineUpdate{}, err
	}
	doc, err := yamledit.Parse(text)
	if err != nil {
		return BaselineUpdate{}, fmt.Errorf("%s: %w", path, err)
	}
	list := yamledit.Field(doc.Root, "causes")
	gone := goneEntries(existing, reports)
	added := newEntries(existing, reports, scope)
	migrated, merged := migrate(list, existing, reports, scope)
	if len(gone)+len(added)+migrated == 0 && !missing {
		return BaselineUpdate{}, nil
	}
	yamledit.Remove(list, slices.Concat(gone, merged))
	for _, k := range added {
		list.Content = append(list.Content, node(k))
		list.Style = 0
	}
	if text, err = doc.Bytes(); err != nil {
		return BaselineUpdate{}, err
	}
	return BaselineUpdate{Added: len(added), Removed: len(gone), Migrated: migrated}, wholefile.Replace(path, text)
}

// goneEntries returns the indexes of the entries that a report calls gone.
func goneEntries(entries []Known, reports []*Report) (indexes []int) {
	for i, k := range entries {
		if slices.ContainsFunc(reports, func(r *Report) bool { return slices.Contains(r.Gone, k) }) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// newEntries returns an entry for each new finding. Whatever the scope, an entry names its scenario
// if the ID says no more than which check failed: it would hide unrelated bugs elsewhere.
func newEntries(existing []Known, reports []*Report, scope BaselineScope) (added []Known) {
	for _, r := range reports {
		for i := range r.Findings {
			f := &r.Findings[i]
			covers := func(k Known) bool { return k.Covers(f.ID, r.Scenario) }
			if f.Known != nil || f.Doubt != "" || slices.ContainsFunc(existing, covers) || slices.ContainsFunc(added, covers) {
				continue
			}
			k := Known{ID: f.ID, Reason: f.Summary(), Budget: r.BudgetFor(f), Depth: r.Depth}
			if scope == PerScenario || namesCheckOnly(f) {
				k.Scenario = r.Scenario
			}
			if f.Race != nil && f.Race.Alias != "" {
				k.Test = f.Race.Test
			}
			added = append(added, k)
		}
	}
	return added
}

func node(k Known) *yaml.Node {
	n := &yaml.Node{Kind: yaml.MappingNode}
	yamledit.Set(n, "id", k.ID, "")
	yamledit.Field(n, "id").Style = yaml.DoubleQuotedStyle
	if k.Scenario != "" {
		yamledit.Set(n, "scenario", k.Scenario, "")
	}
	if k.Test != "" {
		yamledit.Set(n, "test", k.Test, "")
		yamledit.Field(n, "test").Style = yaml.DoubleQuotedStyle
	}
	yamledit.Set(n, "reason", k.Reason, "")
	yamledit.Set(n, "budget", k.Budget, "")
	yamledit.Set(n, "depth", k.Depth, "")
	return n
}
