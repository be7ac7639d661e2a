package stalls

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func newRecord(plan wire.StallPlan) *syncRecord {
	return &syncRecord{staller: newStaller(plan), counts: map[string]*int{}, byID: map[int]*placeUse{}}
}

func lockIn(id int, function string) *place {
	return &place{id: id, SyncPlace: wire.SyncPlace{Verb: wire.SyncLock, Name: "lock in " + function, Stack: []wire.StackLine{{File: "a.go"}}}}
}

func TestAPlannedStallHoldsOneVisitOfItsName(t *testing.T) {
	hooktest.NewFakeRuntime()
	stall := wire.PlannedStall{SyncPoint: wire.SyncPoint{Name: "lock in Get", N: 3}, Delay: time.Second}
	r := newRecord(wire.StallPlan{Stalls: []wire.PlannedStall{stall}, OnlyStalls: true})
	hooktest.ExpectEqual(t, "observes locks", r.needs(wire.SyncLock), true)
	hooktest.ExpectEqual(t, "observes sends", r.needs(wire.SyncSend), false)
	var delays []time.Duration
	for _, p := range []*place{lockIn(1, "Get"), lockIn(2, "Put"), lockIn(3, "Get"), lockIn(1, "Get"), lockIn(1, "Get")} {
		delays = append(delays, r.delayAt(r.visit(p, 0)))
	}
	hooktest.ExpectEqual(t, "delays", delays, []time.Duration{0, 0, 0, time.Second, 0})
	hooktest.ExpectEqual(t, "observes locks afterwards", r.needs(wire.SyncLock), false)
}

func TestNoiseRepeatsAndStaysWithinItsLimits(t *testing.T) {
	hooktest.NewFakeRuntime()
	for seed := range uint64(50) {
		noise := wire.StallNoise{Seed: seed, Rate: 0.5, Longest: 100 * time.Millisecond, Total: 150 * time.Millisecond, Most: 4}
		draw := func() (stalls []time.Duration) {
			r := newRecord(wire.StallPlan{Noise: noise})
			for id := range 100 {
				if delay := r.delayAt(r.visit(lockIn(id, "Get"), 0)); delay > 0 {
					stalls = append(stalls, delay)
				}
			}
			return stalls
		}
		stalls := draw()
		hooktest.ExpectEqual(t, "a second run", draw(), stalls)
		var total, longest time.Duration
		for _, delay := range stalls {
			total += delay
			longest = max(longest, delay)
		}
		if len(stalls) == 0 || len(stalls) > noise.Most || total > noise.Total || longest > noise.Longest {
			t.Errorf("want some stalls within %+v, got %v", noise, stalls)
		}
	}
}

func TestLeaderElectionGetsOnlyThePlannedStalls(t *testing.T) {
	hooktest.NewFakeRuntime()
	saved := wire.PlannedStall{SyncPoint: wire.SyncPoint{Name: "lock in Renew", N: 2}, Delay: time.Second}
	noise := wire.StallNoise{Rate: 1000, Longest: time.Second, Total: time.Minute, Most: 4}
	r := newRecord(wire.StallPlan{Stalls: []wire.PlannedStall{saved}, Noise: noise})
	renewal := lockIn(1, "Renew")
	renewal.electsLeader = true
	var delays []time.Duration
	for range 3 {
		delays = append(delays, r.delayAt(r.visit(renewal, 0)))
	}
	hooktest.ExpectEqual(t, "delays", delays, []time.Duration{0, time.Second, 0})
	hooktest.ExpectEqual(t, "another place stalls", r.delayAt(r.visit(lockIn(2, "Get"), 0)) > 0, true)
}

func TestTimersOfOnePlaceAreSummarized(t *testing.T) {
	r := timerRecord{byID: map[int]*timerUse{}}
	const start, timers = 100, 2 * keptTimers
	for i := range timers {
		firedAt := int64(start + i)
		r.add(lockIn(1, "Poll"), wire.TimerUse{Length: time.Duration(timers - i)}, &firedAt)
	}
	r.add(lockIn(1, "Poll"), wire.TimerUse{Length: time.Hour}, new(int64))
	hooktest.ExpectEqual(t, "summary", r.summary(start), []wire.TimerUse{{Length: 1, Firings: timers, FiredAt: timers - 1}})
}
