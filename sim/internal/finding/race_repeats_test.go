package finding

import (
	"fmt"
	"slices"
	"testing"
)

func TestRacesWithOneCulpritAreOneFinding(t *testing.T) {
	race := func(id string, culprits ...string) Finding {
		return Finding{ID: id, Race: &RaceDetails{Test: "Test" + id, Culprits: culprits}}
	}
	for _, c := range []struct {
		baseline []Known
		want     []string
	}{
		{nil, []string{"A false [TestB TestC]", "D false []", "E false []", "F false []"}},
		{[]Known{{ID: "A"}}, []string{"A true []", "B false [TestC]", "D false []", "E false []", "F false []"}},
		{[]Known{{ID: "A"}, {ID: "B"}, {ID: "C"}}, []string{"A true [TestB TestC]", "D false []", "E false []", "F false []"}},
	} {
		r := &Report{Findings: []Finding{race("A", "x"), race("B", "y"), race("C", "x", "y"), race("D", "z"), race("E"), race("F")}}
		r.Compare(c.baseline)
		var got []string
		for _, f := range foldRepeats([]*Report{r})[0].Findings {
			got = append(got, fmt.Sprintf("%s %v %v", f.ID, f.Known != nil, f.Race.OtherTests))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("with the baseline %v: got %q, want %q", c.baseline, got, c.want)
		}
		if first := r.Findings[0]; first.Notes != nil || first.Race.OtherTests != nil {
			t.Errorf("folding has changed the report: %+v", first)
		}
	}
}

func TestARaceOfATestHidesNoBug(t *testing.T) {
	race := func(class string) Finding {
		return Finding{ID: class, Race: &RaceDetails{Class: class, Culprits: []string{"x"}}}
	}
	if got := foldRepeats([]*Report{{Findings: []Finding{race("test"), race("controller")}}})[0].Findings; len(got) != 2 {
		t.Errorf("want both findings, got %+v", got)
	}
}
