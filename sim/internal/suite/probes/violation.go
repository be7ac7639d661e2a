package probes

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A ProbeRule names something that no level-triggered controller does. The values are stored in files.
type ProbeRule string

// The values of ProbeRule.
const (
	// LostWakeUp means that a settled state changes when its key is enqueued.
	LostWakeUp ProbeRule = "lost wake-up"
	// UnwatchedChild means that a deleted child returns only after that.
	UnwatchedChild ProbeRule = "unwatched child"
	// StuckDeletion means that a controller never removes its finalizer.
	StuckDeletion ProbeRule = "stuck deletion"
	// NamesakeWrite means that the reconcile of a recreated object changes a child of its predecessor.
	NamesakeWrite ProbeRule = "write by a namesake"
	// Panic means that a controller panics.
	Panic ProbeRule = "panic"
)

// Rules lists the values of ProbeRule.
var Rules = []ProbeRule{LostWakeUp, UnwatchedChild, StuckDeletion, NamesakeWrite, Panic}

// A RuleViolation is what one rule has seen in one run.
type RuleViolation struct {
	Rule ProbeRule
	// At is when the run has shown the violation.
	At time.Duration
	// After is the point of the test's last write before the stop that has shown the violation, such as "test: update Site #1".
	// IsBeforeDeletion reports that the probe had not deleted anything by then.
	After            string
	IsBeforeDeletion bool
	// Object is the object that is written late, written wrongly or never removed. It is empty for a panic.
	Object engine.Ref
	// Title names the object and what goes wrong, Effect what the run has shown, and Fix what to change.
	Title, Effect, Fix string
	// Acts are what the controller does, in order.
	Acts []ObservedAct
	// Lines identify the mistake, the innermost first. The first one is the line to look at.
	Lines []wire.StackLine
	// Culprit, if set, names what a fix would change. Violations with one culprit have one fix.
	Culprit string
}

// An ObservedAct is something that the controller does.
type ObservedAct struct {
	// Text is a clause such as "the controller reads Secret tls".
	Text  string
	Stack []wire.StackLine
	// Test and Point find the operation in the run. They are empty for something that is no operation.
	Test, Point string
}

// Judge returns the violations in the run of a probe, in the order of time.
func Judge(r *suite.SuiteResult) []RuleViolation {
	if r.Probe == nil || len(r.Probe.Steps) == 0 {
		return nil
	}
	h := newHistory(r)
	if panics := panicsIn(h); len(panics) > 0 { // a controller that panics breaks the other rules too
		return panics
	}
	all := slices.Concat(lateWritesIn(h), namesakeWritesIn(h), stuckDeletionsIn(h))
	all = slices.DeleteFunc(all, func(v RuleViolation) bool { return len(v.Lines) == 0 || v.Lines[0].InTestFile() })
	slices.SortStableFunc(all, func(a, b RuleViolation) int { return cmp.Compare(a.At, b.At) })
	return all
}

// named returns an object as a finding names it. Namespaces are mostly random.
func named(ref engine.Ref) string { return strings.TrimSpace(ref.Kind + " " + ref.Name) }

// controllerOf returns the controller with a work queue, for use in a sentence.
func controllerOf(queue string) string {
	if queue == "" {
		return "the controller"
	}
	return `the controller "` + queue + `"`
}

// one returns a kind with its indefinite article.
func one(kind string) string {
	if strings.IndexAny(kind, "AEIO") == 0 {
		return "an " + kind
	}
	return "a " + kind
}
