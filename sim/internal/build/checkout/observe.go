package checkout

import (
	"os/exec"
	"slices"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/build/tripwire"
)

// A wiredSet knows where the binary of a patch set differs from those of its subsets, and which scenarios have got there.
type wiredSet struct {
	set     Set
	subsets []Set
	// contrasts has an element for each of subsets.
	contrasts []tripwire.Contrast
	wires     tripwire.Wiring

	mu   sync.Mutex
	idle []*observer
	// tripped holds the wires of each scenario that was observed, by the scenario's name.
	tripped map[string][]tripwire.Wire
	// hasGaps reports that the wires of some run are unknown.
	hasGaps bool
}

// An observer is a view of a Subject whose processes record their wires in a file. Observers are reused, because a Remote
// has to start its first child twice.
type observer struct {
	*Subject
	file string
}

// wire compares a patch set with its subsets. It takes those of all kinds, so that every command builds the same binary.
// A subset that cannot be compared is left out, and therefore has runs of its own.
func (s *Subject) wire(set Set, changes build.ChangedFiles) *wiredSet {
	w := &wiredSet{set: set, tripped: map[string][]tripwire.Wire{}}
	candidates, _ := Sets(s.Patches, Kinds()) // these kinds are valid
	var subsets []Set
	var others []build.ChangedFiles
	for _, candidate := range candidates {
		if s.debug != nil || !set.exceeds(candidate) {
			continue
		}
		if other, err := s.changesOf(candidate); err == nil {
			subsets = append(subsets, candidate)
			others = append(others, other)
		}
	}
	if len(subsets) == 0 {
		return w
	}
	if contrasts, err := s.binaries.Contrasts(changes, others); err == nil { // the build explains an error better
		w.subsets = subsets
		w.contrasts = contrasts
		w.wires = tripwire.WiringFor(contrasts)
	}
	return w
}

// Observe calls play once, which makes all runs of a scenario with a patch set through the Runner and Alone of its argument.
// Observe returns the sets with fewer patches that would have given the same runs, because no run has reached the code in
// which they differ. The set must have been built. Calls may be concurrent.
func (s *Subject) Observe(scenario, set string, play func(*Subject)) (sameRuns []string) {
	w := s.wired[set]
	if w == nil { // the binary of a bundle
		play(s)
		return nil
	}
	tripped, isKnown := s.recordWires(w, play)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.tripped[scenario] = append(w.tripped[scenario], tripped...)
	w.hasGaps = w.hasGaps || !isKnown
	if !isKnown || !s.isPatched() { // with stock Go, even the runs of one binary differ
		return nil
	}
	for _, other := range s.Sets {
		if c := w.contrastWith(other); c != nil && c.Global == "" && !tripsAny(tripped, c) {
			sameRuns = append(sameRuns, other.Name)
		}
	}
	return sameRuns
}

// recordWires calls play once. If the binary has wires, the scenario gets processes of its own, because changed code that an
// earlier scenario has run may have left something in a variable.
func (s *Subject) recordWires(w *wiredSet, play func(*Subject)) (tripped []tripwire.Wire, isKnown bool) {
	if len(w.wires) == 0 {
		play(s)
		return nil, true
	}
	hasPlayed := false
	tripped, err := w.wires.Record(func(file string) {
		o := s.takeObserver(w)
		defer w.release(o)
		o.file = file
		play(o.Subject)
		hasPlayed = true
	})
	if !hasPlayed {
		play(s)
	}
	return tripped, err == nil
}

func (s *Subject) takeObserver(w *wiredSet) *observer {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.idle) > 0 {
		o := w.idle[0]
		w.idle = w.idle[1:]
		return o
	}
	o := &observer{Subject: &Subject{tree: s.tree, binding: s.binding, environment: s.environment, others: s.others, cast: s.cast}}
	o.remotes = map[string]*coordinator.Remote{
		w.set.Name: adjusted(s.remotes[w.set.Name], func(cmd *exec.Cmd) { cmd.Env = append(cmd.Environ(), tripwire.Variable+"="+o.file) }),
	}
	return o
}

// release ends the processes of an observer.
func (w *wiredSet) release(o *observer) {
	for _, remote := range o.remotes {
		remote.Close()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.idle = append(w.idle, o)
}

// contrastWith returns nil if the set has not been compared with other.
func (w *wiredSet) contrastWith(other Set) *tripwire.Contrast {
	if i := slices.IndexFunc(w.subsets, other.same); i >= 0 {
		return &w.contrasts[i]
	}
	return nil
}

func tripsAny(tripped []tripwire.Wire, c *tripwire.Contrast) bool {
	return slices.ContainsFunc(c.Wires, func(wire tripwire.Wire) bool { return slices.Contains(tripped, wire) })
}

// adjusted returns separate children of the binary of plain, whose commands adjust has changed.
func adjusted(plain *coordinator.Remote, adjust func(*exec.Cmd)) *coordinator.Remote {
	return &coordinator.Remote{Isolate: plain.Isolate, Once: plain.Once, Seeded: plain.Seeded, Output: plain.Output, Command: func() *exec.Cmd {
		cmd := plain.Command()
		adjust(cmd)
		return cmd
	}}
}
