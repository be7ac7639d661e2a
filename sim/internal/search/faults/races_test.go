package faults

import (
	"flag"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

var searches = flag.Uint64("searches", 1, "with how many seeds the causes of races are counted")

// lateCreate is a further cause of the leak: the create of the record times out, and lands after the
// finalizer has run. Unlike the early deletion, it remains if the finalizer is added first.
const lateCreate = "delete ConfigMap default/a, after create ConfigMap default/a"

// An early pod deletion and a late node drain are two causes in every search, whichever faults
// trigger them, and whether one check or two detect them.
func TestTwoRacesTwoCauses(t *testing.T) {
	const early, drained = "delete ConfigMap default/a", "patch Pod default/b, which sets metadata.labels.leave"
	t.Run("an outage leaves pods stale too", func(t *testing.T) { countCausesWith(t, 28, "testdata/guests.yaml", early, lateCreate, drained) })
	t.Run("drain", func(t *testing.T) { countCauses(t, "testdata/drain.yaml", early, lateCreate, drained) })
}

// The leaked ConfigMap is reported once for each way to leak it, although four checks detect it.
func TestOneRaceInEverySearch(t *testing.T) {
	countCauses(t, "testdata/record.yaml", "delete ConfigMap default/a", lateCreate)
}

// countCauses runs a full search with each seed, and compares the differing writes of its findings
// with want.
func countCauses(t *testing.T, path string, want ...string) {
	t.Helper()
	for seed := range *searches {
		countCausesWith(t, seed+1, path, want...)
	}
}

func countCausesWith(t *testing.T, seed uint64, path string, want ...string) {
	t.Helper()
	loaded, _, err := read(path)
	if err != nil {
		t.Fatal(err)
	}
	p, err := NewPlayer(t, Setting{Scenario: loaded, Variant: "none", Seed: seed, Subjects: []run.RunnableController{host}})
	if err != nil {
		t.Fatal(err)
	}
	r, err := NewSearch(p, p.Runner(), Options{Budget: 100}).Do(t.Context())
	if err != nil || len(r.NoVerdict) > 0 {
		t.Fatalf("error %v; runs without a verdict: %v", err, r.NoVerdict)
	}
	var writes, titles []string
	for _, f := range r.Findings {
		write := "none"
		if d := f.Cause.Difference; d != nil {
			if write = d.Write; d.Unheard == "" && d.Failed != "" {
				write += ", after " + d.Failed
			}
		}
		writes, titles = append(writes, write), append(titles, f.Title())
	}
	slices.Sort(writes)
	if !cmp.Equal(want, writes) {
		t.Errorf("%s, seed %d: want the causes %q, found\n%s", path, p.Seed, want, strings.Join(titles, "\n"))
	}
}
