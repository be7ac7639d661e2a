package supply

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// FieldCache returns a function that gives the fields of an object, with values that its schema accepts. The function generates
// the values once for each manifest.
func FieldCache(c *Catalogue) func(manifest map[string]any) []delta.FieldChanges {
	known := map[string][]delta.FieldChanges{}
	return func(manifest map[string]any) []delta.FieldChanges {
		key := fmt.Sprint(manifest)
		if _, has := known[key]; !has {
			known[key] = c.fieldsOf(manifest)
		}
		return known[key]
	}
}
