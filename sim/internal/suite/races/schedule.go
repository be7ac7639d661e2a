package races

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A Schedule decides a run of a suite. Its methods return changed copies.
type Schedule struct {
	// Seed decides random names and the order of maps. Goroutines is as in suite.FaultPlan.
	Seed, Goroutines uint64
	// Entries are the only tests that run, with the Go tests around them. The last one is the test that fails.
	Entries []FaultedTest
	// Probe, if set, stops the last test, whatever its field Test says.
	Probe *wire.PlannedProbe
}

// A FaultedTest is a Go test or a spec with its faults.
type FaultedTest struct {
	Name   string
	Faults fault.Schedule
}

// Last returns the entry of the test that fails.
func (s Schedule) Last() FaultedTest { return s.Entries[len(s.Entries)-1] }

// Faults returns the faults of all entries.
func (s Schedule) Faults() (all fault.Schedule) {
	for _, e := range s.Entries {
		all = append(all, e.Faults...)
	}
	return all
}

// Plan returns the plan of a run that ends with the last test.
func (s Schedule) Plan() *suite.FaultPlan {
	p := &suite.FaultPlan{Goroutines: s.Goroutines, Faults: map[string]fault.Schedule{}, Until: s.Last().Name, KeepsPassed: true}
	for _, e := range s.Entries {
		p.Tests, p.Faults[e.Name] = append(p.Tests, e.Name), append(p.Faults[e.Name], e.Faults...)
	}
	if s.Probe != nil {
		p.Probe = new(*s.Probe)
		p.Probe.Test = s.Last().Name
	}
	if s.hasStalls() { // the verdict needs the timers of the test that fails, even if the stall is in another
		p.Stalls = map[string]wire.StallPlan{s.Last().Name: {}}
	}
	return p
}

// errorRarity is the delay that is taken to be as rare as a failed request, or as a fault of the clock.
const errorRarity = time.Second

// BadLuck measures how unlikely the faults are, as a total delay.
func (s Schedule) BadLuck() time.Duration {
	luck := s.totalDelay()
	for _, f := range s.Faults() {
		if suite.IsError(f) || suite.IsOfClock(f) {
			luck += errorRarity
		}
	}
	return luck
}

func (s Schedule) totalDelay() (total time.Duration) {
	for _, f := range s.Faults() {
		total += delayOf(f)
	}
	return total
}

func (s Schedule) longestDelay() (longest time.Duration) {
	for _, f := range s.Faults() {
		longest = max(longest, delayOf(f))
	}
	return longest
}

// delayOf returns for how long a fault makes something late.
func delayOf(f engine.Fault) time.Duration {
	if suite.IsOfClock(f) {
		return 0
	}
	return f.Lasts()
}

func (s Schedule) hasErrors() bool { return slices.ContainsFunc(s.Faults(), suite.IsError) }

func (s Schedule) withEntries(entries ...[]FaultedTest) Schedule {
	s.Entries = slices.Concat(entries...)
	return s
}

// reseeded returns the nth other draw of the schedule's random choices.
func (s Schedule) reseeded(n uint64) Schedule {
	return Schedule{Seed: s.Seed + n, Goroutines: s.Goroutines * (n + 1), Entries: s.Entries, Probe: s.Probe}
}

// withFaults replaces the faults of entry i.
func (s Schedule) withFaults(i int, faults fault.Schedule) Schedule {
	s.Entries = slices.Clone(s.Entries)
	s.Entries[i].Faults = faults
	return s
}

// with gives the last entry one more fault. A delay at the same point stays.
func (s Schedule) with(added engine.Fault) Schedule { return s.withIn(len(s.Entries)-1, added) }

// withIn is like with, for any entry.
func (s Schedule) withIn(entry int, added engine.Fault) Schedule {
	all := slices.Clone(s.Entries[entry].Faults)
	if i := slices.IndexFunc(all, func(f engine.Fault) bool { return f.Point == added.Point }); i >= 0 {
		added.Delay += all[i].Delay
		all = slices.Delete(all, i, i+1)
	}
	return s.withFaults(entry, append(all, added))
}

func (s Schedule) withoutFaults() Schedule {
	for i := range s.Entries {
		s = s.withFaults(i, nil)
	}
	return s
}

// A placedFault is a fault with the index of its entry.
type placedFault struct {
	engine.Fault
	entry int
}

func (s Schedule) placedFaults() (all []placedFault) {
	for i, e := range s.Entries {
		for _, f := range e.Faults {
			all = append(all, placedFault{f, i})
		}
	}
	return all
}

// withOnly replaces the faults of all entries.
func (s Schedule) withOnly(faults []placedFault) Schedule {
	s = s.withoutFaults()
	for _, f := range faults {
		s.Entries[f.entry].Faults = append(s.Entries[f.entry].Faults, f.Fault)
	}
	return s
}

// withDelays changes the length of every delay and late reply.
func (s Schedule) withDelays(change func(time.Duration) time.Duration) Schedule {
	for i, e := range s.Entries {
		faults := slices.Clone(e.Faults)
		for k, f := range faults {
			if !suite.IsError(f) && !suite.IsOfClock(f) {
				faults[k] = lasting(f, change(f.Lasts()))
			}
		}
		s = s.withFaults(i, faults)
	}
	return s
}

// lasting returns a delay or a late reply with another length.
func lasting(f engine.Fault, d time.Duration) engine.Fault {
	if f.Effect == nil {
		return engine.Fault{Point: f.Point, Delay: d}
	}
	return engine.Fault{Point: f.Point, Effect: fault.LateReply(d)}
}
