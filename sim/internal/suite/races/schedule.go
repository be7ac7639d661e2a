package races

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// changesAValue reports whether a fault changes a value that the program reads, such as the time. Nothing is late, and nothing fails.
func changesAValue(f engine.Fault) bool { return suite.IsOfClock(f) || suite.IsOfVersion(f) }

// IsDelay reports whether a fault only makes something late, so that a search may change its length.
func IsDelay(f engine.Fault) bool { return !suite.IsError(f) && !changesAValue(f) }

// ChangesTiming reports whether a schedule has more than a seed. The order of a map depends on the virtual time, so a
// delay may fail a test only because it draws another order.
func ChangesTiming(s Schedule) bool { return len(s.Faults()) > 0 || s.Goroutines != 0 }

// WithoutTests removes the entries whose names match.
func (s Schedule) WithoutTests(matches func(name string) bool) Schedule {
	return s.WithEntries(slices.DeleteFunc(slices.Clone(s.Entries), func(e FaultedTest) bool { return matches(e.Name) }))
}

// Runs reports whether the schedule has an entry for a test.
func (s Schedule) Runs(name string) bool {
	return slices.ContainsFunc(s.Entries, func(e FaultedTest) bool { return e.Name == name })
}

// A Schedule decides a run of a suite. Its methods return changed copies.
type Schedule struct {
	// Seed decides random names and the order of maps. Goroutines, if not 0, seeds a random order of goroutines.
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
	if s.HasStalls() { // the verdict needs the timers of the test that fails, even if the stall is in another
		p.Stalls = map[string]wire.StallPlan{s.Last().Name: {}}
	}
	return p
}

// errorRarity is the delay that is taken to be as rare as any fault that is no delay, such as a failed request.
const errorRarity = time.Second

// BadLuck measures how unlikely the faults are, as a total delay.
func (s Schedule) BadLuck() time.Duration {
	luck := s.TotalDelay()
	for _, f := range s.Faults() {
		if !IsDelay(f) {
			luck += errorRarity
		}
	}
	return luck
}

// TotalDelay adds up the delays, the late replies and the stalls.
func (s Schedule) TotalDelay() (total time.Duration) {
	for _, f := range s.Faults() {
		total += delayOf(f)
	}
	return total
}

// LongestDelay returns the longest of the terms of TotalDelay.
func (s Schedule) LongestDelay() (longest time.Duration) {
	for _, f := range s.Faults() {
		longest = max(longest, delayOf(f))
	}
	return longest
}

// delayOf returns for how long a fault makes something late.
func delayOf(f engine.Fault) time.Duration {
	if changesAValue(f) {
		return 0
	}
	return f.Lasts()
}

// HasErrors reports whether the schedule fails a request.
func (s Schedule) HasErrors() bool { return slices.ContainsFunc(s.Faults(), suite.IsError) }

// WithEntries replaces the entries with the concatenation of some lists.
func (s Schedule) WithEntries(entries ...[]FaultedTest) Schedule {
	s.Entries = slices.Concat(entries...)
	return s
}

// Reseeded returns the nth other draw of the schedule's random choices.
func (s Schedule) Reseeded(n uint64) Schedule {
	return Schedule{Seed: s.Seed + n, Goroutines: s.Goroutines * (n + 1), Entries: s.Entries, Probe: s.Probe}
}

// WithFaults replaces the faults of entry i.
func (s Schedule) WithFaults(i int, faults fault.Schedule) Schedule {
	s.Entries = slices.Clone(s.Entries)
	s.Entries[i].Faults = faults
	return s
}

// WithFault gives the last entry one more fault. A delay at the same point stays.
func (s Schedule) WithFault(added engine.Fault) Schedule {
	return s.WithFaultIn(len(s.Entries)-1, added)
}

// WithFaultIn is like with, for any entry.
func (s Schedule) WithFaultIn(entry int, added engine.Fault) Schedule {
	all := slices.Clone(s.Entries[entry].Faults)
	if i := slices.IndexFunc(all, func(f engine.Fault) bool { return f.Point == added.Point }); i >= 0 {
		added.Delay += all[i].Delay
		all = slices.Delete(all, i, i+1)
	}
	return s.WithFaults(entry, append(all, added))
}

// WithoutFaults keeps the tests and the seeds, and removes every fault.
func (s Schedule) WithoutFaults() Schedule {
	for i := range s.Entries {
		s = s.WithFaults(i, nil)
	}
	return s
}

// A PlacedFault is a fault with the index of its entry.
type PlacedFault struct {
	engine.Fault
	Entry int
}

// PlacedFaults is like Faults, but says to which entry each fault belongs.
func (s Schedule) PlacedFaults() (all []PlacedFault) {
	for i, e := range s.Entries {
		for _, f := range e.Faults {
			all = append(all, PlacedFault{f, i})
		}
	}
	return all
}

// WithOnly replaces the faults of all entries.
func (s Schedule) WithOnly(faults []PlacedFault) Schedule {
	s = s.WithoutFaults()
	for _, f := range faults {
		s.Entries[f.Entry].Faults = append(s.Entries[f.Entry].Faults, f.Fault)
	}
	return s
}

// WithDelays changes the length of every delay and late reply.
func (s Schedule) WithDelays(change func(time.Duration) time.Duration) Schedule {
	for i, e := range s.Entries {
		faults := slices.Clone(e.Faults)
		for k, f := range faults {
			if IsDelay(f) {
				faults[k] = Lasting(f, change(f.Lasts()))
			}
		}
		s = s.WithFaults(i, faults)
	}
	return s
}

// Lasting returns a delay or a late reply with another length.
func Lasting(f engine.Fault, d time.Duration) engine.Fault {
	if f.Effect == nil {
		return engine.Fault{Point: f.Point, Delay: d}
	}
	return engine.Fault{Point: f.Point, Effect: fault.LateReply(d)}
}

// MaxMoved is how many faults of a test the similar schedules move to other points.
const MaxMoved = 2

// OtherSeeds is how many further seeds a test gets to fail alone. Random choices depend on all that has run before.
const OtherSeeds = 3

// HasPoint reports whether any of some faults is at a point.
func HasPoint(faults []engine.Fault, point string) bool {
	return slices.ContainsFunc(faults, func(f engine.Fault) bool { return f.Point == point })
}

// HasStalls reports whether the schedule holds a goroutine.
func (s Schedule) HasStalls() bool { return slices.ContainsFunc(s.Faults(), suite.IsStall) }

// HasOnlyStalls is false for a schedule that needs a late or failed request too, which the control runs for requests judge.
func (s Schedule) HasOnlyStalls() bool {
	return s.HasStalls() && !slices.ContainsFunc(s.Faults(), func(f engine.Fault) bool { return !suite.IsStall(f) })
}
