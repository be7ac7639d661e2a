package behaviour

import "github.com/vmreplay/vmreplay/sim/internal/oracle"

// A Delta is what differs between the runs of one case on two revisions.
type Delta struct {
	Objects []oracle.Difference
}

// Lines renders the differences as a diff.
func (d Delta) Lines() []string { return YAML(d.Objects) }

// Entries returns the differences as JSON has them.
func (d Delta) Entries(input string) []Entry {
	var c Comparison
	c.Add(input, d.Objects)
	return c.Differences
}
