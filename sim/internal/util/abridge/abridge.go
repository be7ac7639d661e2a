// Package abridge joins and shortens lists for messages.
package abridge

import (
	"fmt"
	"slices"
	"strings"
)

// Lines keeps the first items, and adds a line such as "and 3 more" if there are others.
func Lines(items []string, kept int) []string {
	if len(items) <= kept {
		return items
	}
	return append(slices.Clone(items[:kept]), fmt.Sprintf("and %d more", len(items)-kept))
}

// Join joins the first items, and counts the others: "a, b and 3 more".
func Join(items []string, separator string, kept int) string {
	if len(items) <= kept {
		return strings.Join(items, separator)
	}
	return fmt.Sprintf("%s and %d more", strings.Join(items[:kept], separator), len(items)-kept)
}

// Enumerate joins all items, with a conjunction before the last: "a, b and c".
func Enumerate(items []string, conjunction string) string {
	if len(items) < 2 {
		return strings.Join(items, "")
	}
	last := len(items) - 1
	return strings.Join(items[:last], ", ") + " " + conjunction + " " + items[last]
}
