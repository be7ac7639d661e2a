package implemented

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/yaml"
)

var racks = SupportStatement{Subtrees: []Subtree{{Kind: "Rack", At: "spec", AtCreation: []string{"power"}, Fields: FieldSet{
	Honoured:   []string{"size", "power"},
	Data:       []string{"paint"},
	DataUnless: map[string]string{"rank": "crowded"},
	Values:     map[string][]string{"door": {"Open"}},
	Nested:     map[string]FieldSet{"shelves": {Honoured: []string{"height"}}},
}}}}

var ledger = SupportStatement{Group: "ledger.example", ReadsOnce: true, Subtrees: []Subtree{{Kind: "Entry", Fields: FieldSet{Honoured: []string{"amount"}}}}}

func decode(t *testing.T, text string) (content map[string]any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &content); err != nil {
		t.Fatal(err)
	}
	return content
}

func TestGapsOfFields(t *testing.T) {
	for text, want := range map[string][]FieldGap{
		"{metadata: {labels: {a: b}}, spec: {size: 1, paint: {any: thing}, door: Open}, status: {new: 1}}": nil,
		"{spec: {a: false, b: 0, c: '', d: [], e: null}}":                                                  nil,
		"{spec: {wheels: {}}}":         {{Path: "spec.wheels", Field: "spec.wheels", What: "spec.wheels"}},
		"{spec: {wheels: {count: 4}}}": {{Path: "spec.wheels", Field: "spec.wheels", What: "spec.wheels"}},
		"{spec: {door: Locked}}":       {{Path: "spec.door", Field: "spec.door", What: `the value "Locked" of spec.door`}},
		"{spec: {rank: 3}}":            {{Path: "spec.rank", Field: "spec.rank", What: "spec.rank", OnlyIf: "crowded"}},
		"{spec: {shelves: [{height: 1}, {height: 1, tilt: 2}]}}": {
			{Path: "spec.shelves[1].tilt", Field: "spec.shelves.tilt", What: "spec.shelves[1].tilt"},
		},
	} {
		if diff := cmp.Diff(want, racks.Gaps(&ObjectWrite{Kind: "Rack", Content: decode(t, text)})); diff != "" {
			t.Errorf("%s (-want +got):\n%s", text, diff)
		}
		if got := racks.Gaps(&ObjectWrite{Kind: "Desk", Content: decode(t, text)}); got != nil {
			t.Errorf("%s: want no gap in another kind, got %v", text, got)
		}
	}
}

func TestGapsOfChanges(t *testing.T) {
	for after, want := range map[string]int{"{spec: {power: [a], size: 2}}": 0, "{spec: {power: [a, b]}}": 1, "{spec: {}}": 1} {
		w := &ObjectWrite{Kind: "Rack", Before: decode(t, "{spec: {power: [a]}}"), After: decode(t, after)}
		if got := racks.Gaps(w); len(got) != want {
			t.Errorf("%s: want %d gaps, got %v", after, want, got)
		}
	}
}

func TestGapsOfRows(t *testing.T) {
	row := decode(t, "{apiVersion: ledger.example/v1, kind: Entry, metadata: {name: a}, amount: 1}")
	for _, tc := range []struct {
		write ObjectWrite
		want  string
	}{
		{ObjectWrite{Group: ledger.Group, Kind: "Entry", Content: row, IsInitial: true}, ""},
		{ObjectWrite{Group: "other.example", Kind: "Account", Content: row, IsInitial: true}, ""},
		{ObjectWrite{Group: ledger.Group, Kind: "Entry", Content: decode(t, "{amout: 1}"), IsInitial: true}, "amout"},
		{ObjectWrite{Group: ledger.Group, Kind: "Account", IsInitial: true}, "rows of the kind Account from a scenario (it takes only Entry)"},
		{ObjectWrite{Group: ledger.Group, Kind: "Entry"}, "events that change the kind Entry (it takes only the rows under given)"},
	} {
		got := ""
		for _, gap := range ledger.Gaps(&tc.write) {
			got += gap.What
		}
		if got != tc.want {
			t.Errorf("%+v: got %q, want %q", tc.write, got, tc.want)
		}
	}
}
