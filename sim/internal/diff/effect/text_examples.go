package effect

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
)

// exampleSections shows the smallest example of each function, and the others that have a further difference.
func (r *ChangeReport) exampleSections() (all []render.Section) {
	smallest := map[int]bool{}
	for _, f := range r.with(Differs) {
		smallest[f.Examples[0]] = true
	}
	room := maxShownExamples - len(smallest)
	var shown behaviour.Delta
	for _, e := range r.Examples {
		section := render.Section{Label: fmt.Sprint("example ", e.Number), Text: e.describe() + ":", Details: e.delta.Lines(), Listing: "diff"}
		switch {
		case r.Verbose:
		case smallest[e.Number] && e.repeats(shown, haveSameValues):
			section = render.Section{Label: section.Label, Text: section.Text + " the same difference as above"}
		case smallest[e.Number]:
		case room <= 0 || e.repeats(shown, haveSamePlace):
			continue
		default:
			room--
		}
		shown = append(shown, e.delta...)
		all = append(all, section)
	}
	if more := len(r.Examples) - len(all); more > 0 {
		all = append(all, render.Section{Text: "--verbose has " + render.Plural(more, "more example")})
	}
	for _, line := range r.permissions {
		all = append(all, render.Section{Label: "requests", Text: line})
	}
	return all
}

// repeats reports whether each difference of the example has been shown, apart from those that only accompany another.
func (e *ReportedExample) repeats(shown behaviour.Delta, isSame func(a, b *behaviour.RevisionDifference) bool) bool {
	telling := e.delta.Where(func(d *behaviour.RevisionDifference) bool { return !d.Incidental && !d.IsEffort() })
	if len(telling) == 0 {
		telling = e.delta
	}
	for _, d := range telling {
		if !slices.ContainsFunc(shown, func(other *behaviour.RevisionDifference) bool { return isSame(d, other) }) {
			return false
		}
	}
	return len(telling) > 0
}

// haveSamePlace takes a field of a kind as one place, because each sample and spec has its own names for the objects.
func haveSamePlace(a, b *behaviour.RevisionDifference) bool {
	isSameField := a.Field != "" && a.Field == b.Field && a.Object.Kind == b.Object.Kind
	return a.Key == b.Key || isSameField && a.Aspect == b.Aspect && a.Change == b.Change
}

func haveSameValues(a, b *behaviour.RevisionDifference) bool {
	return haveSamePlace(a, b) && reflect.DeepEqual(a.Expected, b.Expected) && reflect.DeepEqual(a.Found, b.Found)
}

func (e *ReportedExample) describe() string {
	text := map[CaseSource]string{Scenario: "in the scenario ", Spec: "in the spec ", History: "when "}[e.Source] + e.Input
	if e.Faults != "" {
		text += ", with the faults " + e.Faults
	}
	return text
}
