package logmatch

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

// TestFixtureReports checks that the example reports quote what the example operators log.
func TestFixtureReports(t *testing.T) {
	const fixtures = "../../../../fixtures/examples/"
	for program, reports := range map[string]map[string]string{
		"operator": {
			"forgets": "server-error; 1 0", "stale": "make make make make; 1 0", "hasty": "make reconcile make; 0 0",
			"half": "make make server-error reconcile; 0 1", "order": "partChanged reconcile; 0 0", "deaf": "reconcile; 2 0",
		},
		"webapp": {
			"node-error-dropped": "library Reconcile; 1 0", "conflict-event-dropped": "Reconcile Reconcile result; 0 1",
			"nil-field": "service panic; 1 0", "missing-verb": "forbidden; 0 0",
		},
	} {
		x, err := NewIndex(fixtures + program)
		if err != nil {
			t.Fatal(err)
		}
		for name, want := range reports {
			r, err := (&bugreport.ReportFiles{Paths: []string{fixtures + "reports/" + name + ".md"}}).Report()
			if err != nil {
				t.Fatal(err)
			}
			var found []string
			for _, l := range r.Lines {
				w := x.Match(l)
				if found = append(found, describe(&w)); !w.Matches(l.Text) {
					t.Errorf("%s does not match itself", l.Origin)
				}
			}
			if got := fmt.Sprintf("%s; %d %d", strings.Join(found, " "), len(r.Manifests), len(r.Dump)); got != want || r.Problems != nil {
				t.Errorf("%s: got %q and problems %v, want %q", name, got, r.Problems, want)
			}
		}
	}
}

func describe(w *Pattern) string {
	switch {
	case len(w.Sites) > 0:
		parts := strings.Split(w.Sites[0].Function, ".")
		slices.Reverse(parts)
		return parts[0]
	case w.Library():
		return "library"
	case w.Line.Panic != nil:
		return "panic"
	}
	return string(w.APIError())
}
