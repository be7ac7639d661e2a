package finding

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// migrate replaces the former IDs in a baseline's list of entries with the current ones. It returns how many
// entries had one, and the indexes of those that it merged into another entry, which the caller removes.
// An entry that accepts several findings is copied. With PerScenario, entries of different scenarios stay apart.
func migrate(list *yaml.Node, entries []Known, reports []*Report, scope BaselineScope) (migrated int, merged []int) {
	type key struct{ id, scenario string }
	keyOf := func(id string, k Known) key {
		if scope == PerScenario {
			return key{id, k.Scenario}
		}
		return key{id: id}
	}
	current := map[key]*yaml.Node{} // the entry of each finding
	for i, k := range entries {
		current[keyOf(k.ID, k)] = list.Content[i]
	}
	for i, k := range entries {
		if isCurrent(k, reports) {
			continue
		}
		old := list.Content[i]
		reused := false
		ids := currentIDs(k, reports, scope)
		for _, id := range ids {
			switch at := keyOf(id, k); {
			case current[at] != nil:
				mergeInto(current[at], old)
			case reused:
				current[at] = withID(copyOf(old), id)
				list.Content = append(list.Content, current[at])
			default:
				current[at], reused = withID(old, id), true
			}
		}
		if len(ids) > 0 {
			migrated++
		}
		if len(ids) > 0 && !reused {
			merged = append(merged, i)
		}
	}
	return migrated, merged
}

// currentIDs returns the IDs of the known findings of which an entry has a former ID.
func currentIDs(k Known, reports []*Report, scope BaselineScope) (ids []string) {
	for _, r := range reports {
		for i := range r.Findings {
			f := &r.Findings[i]
			// The ID that another command gives the same failure matches too, but is not outdated.
			isOutdated := f.Race != nil || slices.Contains(f.FormerIDs, k.ID)
			if f.Known == nil || !isOutdated || !f.Identity().Matches(k.ID, k.Test) || slices.Contains(ids, f.ID) {
				continue
			}
			// An ID that names only a check stands for other bugs in other scenarios.
			elsewhere := k.Scenario != "" && k.ID == (cause.Cause{Check: f.Cause.Check}).ID()
			if scope == PerScenario {
				elsewhere = !k.Covers(k.ID, r.Scenario)
			}
			if *f.Known == k || !elsewhere {
				ids = append(ids, f.ID)
			}
		}
	}
	return ids
}

// isCurrent reports whether an entry has the ID of a finding.
func isCurrent(k Known, reports []*Report) bool {
	return slices.ContainsFunc(reports, func(r *Report) bool {
		return slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.ID == k.ID })
	})
}

// withID changes the ID of an entry, and keeps the comments around it.
func withID(entry *yaml.Node, id string) *yaml.Node {
	n := yamledit.Field(entry, "id")
	n.Value, n.Tag, n.Style = id, "!!str", yaml.DoubleQuotedStyle
	return entry
}

func copyOf(n *yaml.Node) *yaml.Node {
	c := *n
	c.Anchor, c.Content = "", nil
	for _, child := range n.Content {
		c.Content = append(c.Content, copyOf(child))
	}
	return &c
}

// mergeInto adds the reason, the owner and the comments of an entry to another one for the same finding.
func mergeInto(entry, other *yaml.Node) {
	for _, field := range [][2]string{{"reason", "; "}, {"owner", ", "}} {
		name, separator := field[0], field[1]
		switch has, add := yamledit.Text(entry, name), yamledit.Text(other, name); {
		case strings.Contains(has, add):
		case has == "":
			yamledit.Set(entry, name, add, "")
		default:
			n := yamledit.Field(entry, name)
			n.Value, n.Tag = has+separator+add, "!!str"
		}
	}
	if yamledit.Text(entry, "scenario") != yamledit.Text(other, "scenario") {
		yamledit.Delete(entry, "scenario")
	}
	entry.HeadComment = strings.TrimSpace(entry.HeadComment + "\n" + strings.Join(takeComments(other), "\n"))
}

// takeComments removes the comments of a node and of those below it, and returns them.
func takeComments(n *yaml.Node) (all []string) {
	for _, comment := range []*string{&n.HeadComment, &n.LineComment, &n.FootComment} {
		if *comment != "" {
			all, *comment = append(all, *comment), ""
		}
	}
	for _, child := range n.Content {
		all = append(all, takeComments(child)...)
	}
	return all
}
