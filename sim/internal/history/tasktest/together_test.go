package tasktest_test

import (
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// A whole is what a search of histories and faults has done.
type whole struct {
	Histories, Findings, Faults []string
	Runs                        int
	// Early is the number of histories that had run when the sweep ended.
	Early int
}

// searchTogether searches histories and faults in one loop. Its runs finish in random order.
func searchTogether(t *testing.T, jobs int) (w whole) {
	var mu sync.Mutex
	random := rand.New(rand.NewPCG(uint64(jobs), 0))
	takes := func() time.Duration {
		mu.Lock()
		defer mu.Unlock()
		return time.Duration(1+random.IntN(1000)) * time.Millisecond
	}
	op := hiddenMotto()
	c := op.campaign()
	c.world.Script = func(r *looptest.ScriptedRun) {
		time.Sleep(takes())
		op.script(r)
	}
	s := &faultSearch{world: creator{drops: "Secret", doubles: "Service", takes: takes}.world()}
	w.Runs = looptest.Do(t, jobs, func(t *loop.T) {
		t.All(c.upTo(ample), func(t *loop.T) {
			s.SweepOnly = true
			s.search(jobs, faults.Options{})(t)
			s.SweepOnly, w.Early = false, len(c.received)
			s.search(jobs, faults.Options{Budget: 60})(t)
		})
	})
	for _, h := range c.received {
		w.Histories = append(w.Histories, c.describe(h))
	}
	w.Findings, w.Faults = c.findings(), s.found
	return w
}

func TestHistoriesAndFaultsGiveTheSameFindingsWithAnyNumberOfJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		one := searchTogether(t, 1)
		wantEqual(t, []string{`path-independent: the user sets spec.motto to "one motto"`}, one.Findings)
		wantEqual(t, []string{"fail create Secret shop", "delay deliver Service shop ADDED"}, one.Faults)
		if one.Early < 5 || one.Early >= len(one.Histories) {
			t.Errorf("the sweep ends after %d of %d histories, want neither to wait for the other", one.Early, len(one.Histories))
		}
		for _, jobs := range []int{2, 8} {
			wantEqual(t, one, searchTogether(t, jobs))
		}
	})
}
