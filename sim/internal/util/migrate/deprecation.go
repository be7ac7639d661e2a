package migrate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A Deprecation records the use of a name of an earlier release, or of a Default.
type Deprecation struct {
	What     string // the category of the old name, such as "controller type"; for a Default, the kind
	Old, New string // for a Default, Old is empty and New is the field
}

func (d Deprecation) String() string {
	if d.Old == "" {
		return fmt.Sprintf("a %s now needs %s (a default was added)", d.What, d.New)
	}
	return fmt.Sprintf("%s %q is now %q", d.What, d.Old, d.New)
}

// DeprecationNote returns one note that lists each deprecation once, or "" if there are none.
func DeprecationNote(all []Deprecation) string {
	if len(all) == 0 {
		return ""
	}
	sorted := slices.SortedFunc(slices.Values(all), func(a, b Deprecation) int {
		return cmp.Or(cmp.Compare(b.Old, a.Old), cmp.Compare(a.What, b.What), cmp.Compare(a.New, b.New))
	})
	var b strings.Builder
	b.WriteString("note: these deprecated names still work; see docs/upgrading.md:\n")
	for _, d := range slices.Compact(sorted) {
		fmt.Fprintf(&b, "  %s\n", d)
	}
	return b.String()
}
