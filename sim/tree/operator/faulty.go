package operator

import (
	"fmt"
	"slices"
)

// faulty says what is wrong with the examples of kinds that have no other: who wrote one would
// not know why another is made up.
func (t *tree) faulty(kinds []Object, samples []Sample) (all []string) {
	for _, kind := range kinds {
		if slices.ContainsFunc(samples, func(s Sample) bool { return !s.MadeUp && of(kind, s.Object) }) {
			continue
		}
		for _, o := range t.objects {
			if !of(kind, o) || !t.locateObject(o).isSamples() || t.locateObject(o).isInvalid() {
				continue
			}
			if err := refused(kind, current(kind, o)); err != nil {
				all = append(all, fmt.Sprintf("a %s that the server takes: it refuses that of %s: %v", o.GetKind(), o.From, err))
				break
			}
		}
	}
	return append(all, t.broken...)
}
