package ids

import (
	"slices"
	"testing"
)

// The IDs are those in the recorded outputs of fixtures/releases, and in docs/guides/diff.md.
func TestIDsThatReleasesGave(t *testing.T) {
	const tooMany = "no-more-than-needed"
	const status = "update Widget default/example status"
	for _, c := range []struct{ name, got, want string }{
		{"a write with a stale cache", CauseKey{
			Check: tooMany, Why: "operator: create ConfigMap default",
			Difference: &DifferenceKey{Process: "operator", Write: "create ConfigMap, number 2", Unknown: "a ConfigMap"},
		}.ID(), "d3e04b25"},
		{"an extra write", CauseKey{Check: tooMany, Difference: &DifferenceKey{Process: "operator", Write: "create ConfigMap, number 2"}}.ID(), "b9bc2e6c"},
		{"an omitted write", CauseKey{
			Check: tooMany, Difference: &DifferenceKey{Process: "operator", Write: status + ", which sets status.age", Omitted: true, Failed: status},
		}.ID(), "f923427f"},
		{"a check alone", CauseKey{Check: "deletions-end"}.ID(), "2a3bfdce"},
		{"a mistake in a function", OfMistake(Duplicates, "cmd (*operator).make", "ConfigMap"), "90ccaf8c"},
		{"a mistake in a condition", OfMistake(Decides, "cmd (*operator).reconcile", `if err := o.remove(w, parts); err != nil || w.Status["size"] != nil`), "4d193afd"},
		{"a mistake of a kind", OfMistake(DeletionHangs, "Widget", ""), "4a6e89e7"},
		{"an orphan", OfHazard(ChildOrphaned, "ConfigMap", "", false), "d5c7ba5b"},
		{"a divergence", OfHazard(UnlikeFreshInstall, "ConfigMap", "", false), "48e7c0a8"},
		{"a restart", OfHazard(PodsRestart, "Deployment", "spec.template.metadata.labels", false), "91c40141"},
		{"the same restart in a rollback", OfHazard(PodsRestart, "Deployment", "spec.template.metadata.labels", true), "91c40141"},
	} {
		if c.got != c.want {
			t.Errorf("%s: expected %s, found %s: baseline files would stop matching", c.name, c.want, c.got)
		}
	}
}

// The recorded outputs have no rollback, and the only log line in them names a product. These IDs follow from the
// computation of the releases.
func TestIDsOfARollbackAndOfALogLine(t *testing.T) {
	got := []string{OfHazard(ChildOrphaned, "ConfigMap", "", true), CauseKey{Check: "ready", Queue: "pods", Key: "default/a", State: "dropped", Why: "no node *"}.ID()}
	if want := []string{"6ba267ef", "c3021459"}; !slices.Equal(got, want) {
		t.Errorf("expected %v, found %v", want, got)
	}
}

func TestSuccession(t *testing.T) {
	if current, former := Succession("a", "", "b", "b", "c"); current != "c" || !slices.Equal(former, []string{"a", "b"}) {
		t.Errorf("expected c after a and b, found %s after %v", current, former)
	}
	if current, former := Succession("a"); current != "a" || former != nil {
		t.Errorf("expected a alone, found %s after %v", current, former)
	}
}
