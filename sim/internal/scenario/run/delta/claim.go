package delta

import "reflect"

// ClaimedPaths holds the paths that the changes of one history touch. The zero value holds none.
type ClaimedPaths struct {
	// Fields counts the fields that the changes stand for.
	Fields int
	// exact holds each path, with its change if that merely enables another.
	exact map[string]*FieldChange
	// above holds the ancestors of those paths.
	above map[string]bool
}

// Add claims the paths of changes that stand for some fields.
func (c *ClaimedPaths) Add(changes []FieldChange, fields int) {
	if c.exact == nil {
		c.exact, c.above = map[string]*FieldChange{}, map[string]bool{}
	}
	c.Fields += fields
	c.add(changes, true)
}

func (c *ClaimedPaths) add(changes []FieldChange, own bool) {
	for i, change := range changes {
		c.exact[change.Path.String()] = nil
		if !own {
			c.exact[change.Path.String()] = &changes[i]
		}
		for p := change.Path.Parent(); len(p) > 0; p = p.Parent() {
			c.above[p.String()] = true
		}
		c.add(change.With, false)
	}
}

// Allows reports whether the changes touch no claimed path. Several may need the same sibling, though.
func (c *ClaimedPaths) Allows(changes []FieldChange) bool {
	for _, change := range changes {
		if c.touches(change.Path) {
			return false
		}
		for _, with := range change.With {
			if same := c.exact[with.Path.String()]; (same == nil || !reflect.DeepEqual(same.Value, with.Value)) && c.touches(with.Path) {
				return false
			}
		}
	}
	return true
}

func (c *ClaimedPaths) touches(path Path) bool {
	for p := path; len(p) > 0; p = p.Parent() {
		if _, claimed := c.exact[p.String()]; claimed {
			return true
		}
	}
	return c.above[path.String()]
}
