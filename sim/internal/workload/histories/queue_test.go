package histories

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/history"
)

func TestQueueBoundsTheShareOfOtherTasks(t *testing.T) {
	const f, d = history.Fields, history.Deletions
	for bounded, want := range map[bool][]history.Priority{
		false: {analysis, d, d, d, f, f, f, f, f},
		true:  {f, analysis, f, f, f, d, f, d, d},
	} {
		q := queue{bounded: bounded}
		for _, p := range []history.Priority{f, d, f, d, f, analysis, f, d, f} {
			q.add(task{priority: p})
		}
		var got []history.Priority
		for len(q.tasks) > 0 {
			got = append(got, q.take(q.next()).priority)
			q.pay(1)
		}
		if !slices.Equal(got, want) {
			t.Errorf("bounded is %v: got the order %v, want %v", bounded, got, want)
		}
	}
}

func TestOnlyAnAnalysisPrecedesTheContracts(t *testing.T) {
	const c, d = history.Contracts, history.Deletions
	q := queue{bounded: true, otherCost: 100}
	for _, p := range []history.Priority{d, c, analysis, history.Fields, c} {
		q.add(task{priority: p})
	}
	var got []history.Priority
	for len(q.tasks) > 0 {
		got = append(got, q.take(q.next()).priority)
	}
	if want := []history.Priority{history.Fields, analysis, c, c, d}; !slices.Equal(got, want) {
		t.Errorf("got the order %v, want %v", got, want)
	}
}

func TestAnalysisWaitsUntilItsWholeCostFitsTheShare(t *testing.T) {
	q := queue{bounded: true}
	q.add(task{priority: analysis, cost: 2})
	for range 10 {
		q.add(task{priority: history.Fields})
	}
	waited := 0
	for ; q.take(q.next()).isBreadth(); waited++ {
		q.pay(1)
	}
	if want := 2*breadthShare + 1; waited != want {
		t.Errorf("the analysis waited for %d tasks, want %d", waited, want)
	}
}
