package tasktest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

// plainWorld describes the world without supplies, with which every corpus begins.
const plainWorld = ""

func TestASupplyThatReachesNewCodeGetsDeletionsAndVariations(t *testing.T) {
	op := readerOf("Queue")
	op.varies = true
	s := op.search(t, 1)
	wantEqual(t, []string{plainWorld, "Queue", "Queue"}, s.joined) // the second Queue is ready
	wantEqual(t, setOf([]string{
		"given-queue",
		"given-queue referenced-values-arrive",
		"given-queue-delete cleans-up",
		"given-queue-given-queue-delete cleans-up",
		"given-queue-without-queue-quickly-delete cleans-up",
		"given-queue-without-queue-slowly-delete cleans-up",
		"given-queue-change-queue restart-changes-nothing",
		"given-queue-change-queue-delete cleans-up",
		"given-queue-queue-ready restart-changes-nothing",
		"given-queue-queue-ready-queue-unready restart-changes-nothing",
		"given-queue-queue-ready-delete cleans-up",
		"given-queue-given-queue",
		"given-queue-late-queue restart-changes-nothing",
		"given-queue-undo restart-changes-nothing",
		"given-queue-without-queue restart-changes-nothing",
		"given-queue-without-queue-restored",
		"late-queue restart-changes-nothing",
	}), setOf(s.historiesWith("Queue")))
	wantEqual(t, []coverage.VariedInput{
		{Name: "Queue default/input", States: []string{"changed", "deleted", "late", "status: ready", "status: unready", "supplied", "terminating", "undone"}},
		{Name: "Queue default/input-2", States: []string{"late", "supplied"}},
		{Name: "Shop default/shop", States: []string{"terminating"}},
	}, s.subject.Tally.AddInputsTo(nil))
	wantEqual(t, nil, s.findings())
}

func TestSuppliesThatReachNoNewCodeCostOneRun(t *testing.T) {
	op := readerOf("Queue", "Topic", "Vault")
	op.reactions = map[string]reaction{"Queue": disregards, "Topic": disregards, "Vault": disregards}
	s := op.search(t, 1)
	wantEqual(t, []string{plainWorld}, s.joined)
	wantEqual(t, []string{"given-queue-given-topic-given-vault"}, s.historiesWith("Topic"))
}

func TestAFailureInAWorldIsShrunkToTheInputThatMatters(t *testing.T) {
	op := readerOf("Queue", "Topic", "Vault")
	op.reactions["Topic"] = clings
	s := op.search(t, 1)
	wantEqual(t, []string{plainWorld, "Queue Topic Vault"}, s.joined)
	wantEqual(t, []string{
		"cleans-up: the Topic default/input exists; the user creates the Shop; another client deletes the Topic default/input; the user deletes the Shop",
	}, s.findings())
}

func TestABatchThatDoesNotWorkIsSplit(t *testing.T) {
	op := readerOf("Queue", "Topic", "Vault", "Zone")
	op.reactions["Vault"] = complains
	s := op.search(t, 1)
	wantEqual(t, []string{"Queue Topic", "Queue Topic Vault Zone", "Vault", "Vault Zone", "Zone"}, setOf(s.candidates()))
	wantEqual(t, []string{plainWorld, "Queue Topic", "Zone"}, s.joined)
	wantEqual(t, nil, s.findings())
}

func TestACandidateThatGetsFurtherIsCompleted(t *testing.T) {
	refers := map[string][]string{"Shop": {"Queue"}, "Queue": {"Topic"}}
	s := reader{refers: func(kind string) []string { return refers[kind] }, insists: true}.search(t, 1)
	wantEqual(t, []string{plainWorld, "Queue Topic"}, s.joined)
}

func TestAStrayChildIsWithdrawnWithoutAFinding(t *testing.T) {
	op := readerOf("Queue", "Topic")
	op.reactions["Topic"], op.guesses = prunes, true
	s := op.search(t, 1)
	wantEqual(t, []string{plainWorld, "Queue"}, s.joined)
	wantEqual(t, []string{"given-queue-given-topic", "given-topic"}, s.historiesWith("Topic"))
	wantEqual(t, nil, s.findings())

	op.guesses = false
	if found := op.search(t, 1).findings(); len(found) != 1 || !strings.Contains(found[0], "Topic") {
		t.Errorf("got the findings %q, want one for the deletion of a Topic that the user has named", found)
	}
}

func TestASupplyThatAWebhookRejectsGivesNoFinding(t *testing.T) {
	op := readerOf("Queue", "Topic")
	op.reactions = map[string]reaction{"Queue": rejects, "Topic": rejectsFirst}
	s := op.search(t, 1)
	wantEqual(t, nil, s.findings())
	wantEqual(t, []string{plainWorld, "Topic"}, s.joined)
	wantEqual(t, []string{"given-queue-given-topic", "given-queue", "given-queue"}, s.historiesWith("Queue"))
	wantEqual(t, map[generate.Exclusion]int{generate.Rejected: 4}, s.subject.Tally.Skipped)
	if inputs := s.subject.Tally.AddInputsTo(nil); slices.ContainsFunc(inputs, func(in coverage.VariedInput) bool { return strings.HasPrefix(in.Name, "Queue") }) {
		t.Errorf("got the varied inputs %v, want no Queue", inputs)
	}
}

func TestReferencesThatFormACycleAreFollowedOnce(t *testing.T) {
	refers := map[string][]string{"Shop": {"Queue"}, "Queue": {"Topic"}, "Topic": {"Vault"}, "Vault": {"Queue", "Shop"}}
	s := reader{refers: func(kind string) []string { return refers[kind] }}.search(t, 1)
	wantEqual(t, []string{"Queue", "Queue Topic", "Queue Topic Vault"}, s.candidates())
	wantEqual(t, nil, s.findings())
}

// The bounds of the corpus of one subject.
const (
	maxWorlds     = 24
	maxDepth      = 6
	maxCandidates = 120
)

// fanOut returns references by which each object leads to some further kinds, without end.
func fanOut(n int) func(string) []string {
	return func(kind string) (all []string) {
		for i := range n {
			all = append(all, fmt.Sprint(kind, "X", i))
		}
		return all
	}
}

// A kind whose objects refer to their own kind gives such a chain, if each candidate names a further object.
func TestReferencesWithoutEndAreFollowedToABoundedDepth(t *testing.T) {
	for _, insists := range []bool{false, true} {
		s := reader{refers: fanOut(1), insists: insists}.search(t, 1)
		if got := setOf(s.candidates()); len(got) != maxDepth || len(s.Findings) > 0 {
			t.Errorf("insists: %v: got the candidates %q and the findings %q, want %d candidates and no finding", insists, got, s.findings(), maxDepth)
		}
	}
}

func TestAnOperatorThatNeedsHundredsOfKindsEndsWithinTheBounds(t *testing.T) {
	kinds := fanOut(300)("Kind")
	picky := readerOf(kinds...)
	for _, kind := range kinds {
		picky.reactions[kind] = complains
	}
	for name, op := range map[string]reader{
		"it uses all together": readerOf(kinds...),
		"it accepts none":      picky,
		"each gives a world":   {refers: fanOut(3), exclusive: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := op.search(t, 1)
			if n := len(s.candidates()); n < maxDepth || n > maxCandidates || len(s.joined) > maxWorlds {
				t.Errorf("got %d worlds from %d candidates, want at most %d from %d to %d", len(s.joined), n, maxWorlds, maxDepth, maxCandidates)
			}
			wantEqual(t, nil, s.findings())
		})
	}
}

func TestASearchOfWorldsAsksForTheSameHistoriesEveryTime(t *testing.T) {
	refers := map[string][]string{"Shop": {"Queue", "Topic", "Vault", "Zone"}, "Queue": {"Route", "Stream"}}
	op := reader{
		refers: func(kind string) []string { return refers[kind] }, varies: true, guesses: true,
		reactions: map[string]reaction{"Vault": complains, "Zone": rejectsFirst, "Route": prunes, "Stream": clings},
	}
	search := func(jobs int) (all []string) {
		s := op.search(t, jobs)
		if len(s.joined) < 4 || len(s.Findings) != 1 {
			t.Fatalf("got the worlds %q and the findings %q, want several worlds and one finding", s.joined, s.findings())
		}
		for _, h := range s.received {
			all = append(all, s.describe(h))
		}
		return slices.Concat(all, s.joined, s.findings())
	}
	first := search(1)
	for _, jobs := range []int{1, 8} {
		wantEqual(t, first, search(jobs))
	}
}
