package tasktest_test

import (
	"slices"
	"strings"
	"testing"
)

// follower returns a reader that copies its Queue into a child, and so reacts to each state.
func follower() reader {
	op := readerOf("Queue")
	op.varies, op.selects, op.reactions["Queue"] = true, true, copies
	return op
}

// A history without the name of an oracle is judged by all.
func TestEachStateToWhichTheOperatorReactsIsUndone(t *testing.T) {
	s := follower().search(t, 1)
	got := s.historiesWith("Queue")
	for _, want := range []string{
		"given-queue-change-queue-undo",
		"given-queue-undo restart-changes-nothing",
		"given-queue-undo-change-queue",
		"given-queue-queue-ready-queue-unready-recover",
		"given-queue-without-queue-restored",
		"given-queue-late-queue-without-queue",
		"given-queue-given-queue-undo-change-queue",
		"given-queue-peer-change-queue restart-changes-nothing",
	} {
		if !slices.Contains(got, want) {
			t.Errorf("got no history %q among:\n%s", want, strings.Join(got, "\n"))
		}
	}
	wantEqual(t, nil, s.findings())
	wantEqual(t, got, follower().search(t, 8).historiesWith("Queue"))
}

func TestAnOperatorThatChoosesOnceNeedNotLetGo(t *testing.T) {
	op := follower()
	op.reactions["Queue"] = uses
	for _, h := range op.search(t, 1).historiesWith("Queue") {
		if strings.Contains(h, "change-queue") && !strings.Contains(h, " ") {
			t.Errorf("got the history %q, want no comparison with a fresh object", h)
		}
	}
}

func TestWhatAReadyInputNamesIsSuppliedAndChanged(t *testing.T) {
	refers := map[string][]string{"Shop": {"Queue"}, "Queue": {"Topic"}}
	got := reader{refers: func(kind string) []string { return refers[kind] }, varies: true, awaits: true}.search(t, 1).historiesWith("Topic")
	if want := "given-queue-given-topic-queue-ready-change-topic restart-changes-nothing"; !slices.Contains(got, want) {
		t.Errorf("got no history %q among:\n%s", want, strings.Join(got, "\n"))
	}
}

func TestASupplyThatHoldsTheOperatorUpGoesAway(t *testing.T) {
	op := readerOf("Lock")
	op.varies, op.reactions["Lock"] = true, complains
	wantEqual(t, []string{"given-lock", "given-lock-without-lock restart-changes-nothing"}, setOf(op.search(t, 1).historiesWith("Lock")))
}
