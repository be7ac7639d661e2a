package baseline

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/yamledit"
	"github.com/vmreplay/vmreplay/sim/search"
)

// migrate replaces the former IDs in a baseline's list of entries with the current ones. It returns how many
// entries had one, and the indexes of those that it merged into another entry, which the caller removes.
// An entry that accepts several findings is copied.
func migrate(list *yaml.Node, entries []search.Known, reports []*search.Report) (migrated int, merged []int) {
	var known []*search.Finding
	for _, r := range reports {
		for i := range r.Findings {
			if f := &r.Findings[i]; f.Known != nil && len(f.FormerIDs) > 0 {
				known = append(known, f)
			}
		}
	}
	current := map[string]*yaml.Node{} // the entry of each finding
	for i, k := range entries {
		current[k.ID] = list.Content[i]
	}
	for i, k := range entries {
		if isCurrent(k, reports) {
			continue
		}
		old, reused, accepts := list.Content[i], false, false
		for _, f := range known {
			// An ID that names only a check stands for other bugs in other scenarios.
			if !slices.Contains(f.FormerIDs, k.ID) || *f.Known != k && k.Scenario != "" && k.ID == (search.Cause{Check: f.Cause.Check}).ID() {
				continue
			}
			switch accepts = true; {
			case current[f.ID] != nil:
				mergeInto(current[f.ID], old)
			case reused:
				current[f.ID] = withID(copyOf(old), f.ID)
				list.Content = append(list.Content, current[f.ID])
			default:
				current[f.ID], reused = withID(old, f.ID), true
			}
		}
		if accepts {
			migrated++
		}
		if accepts && !reused {
			merged = append(merged, i)
		}
	}
	return migrated, merged
}

// isCurrent reports whether an entry has the ID of a finding.
func isCurrent(k search.Known, reports []*search.Report) bool {
	return slices.ContainsFunc(reports, func(r *search.Report) bool {
		return slices.ContainsFunc(r.Findings, func(f search.Finding) bool { return f.ID == k.ID })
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
