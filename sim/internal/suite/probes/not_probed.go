package probes

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A NotProbedReason says why a run has not tested its probe, as a clause that can follow "because".
type NotProbedReason string

// The values of NotProbedReason.
const (
	// Probed means that the run needs no excuse.
	Probed       NotProbedReason = ""
	FailsAlone   NotProbedReason = "the test does not pass alone"
	failsLater   NotProbedReason = "the test fails while it waits"
	GotStuck     NotProbedReason = "the run got stuck"
	isRefused    NotProbedReason = "the object is missing, protected or cannot be recreated"
	endsEarly    NotProbedReason = "the test ends before the probe does"
	noController NotProbedReason = "no controller runs when the test stops"
)

// WhyNotProbed says whether a run has tested the probe of a test.
func WhyNotProbed(r *suite.SuiteResult, test string) NotProbedReason {
	run := r.Test(test)
	switch {
	case !r.HasVerdict():
		return GotStuck
	case run == nil || run.State == wire.Skipped:
		return FailsAlone
	case run.Failure != nil && !r.Probe.HasBegun:
		return FailsAlone
	case r.Ending == suite.TimedOut:
		return GotStuck
	case run.Failure != nil || r.Probe.IsAbandoned:
		return failsLater
	case r.Probe.Obstacle != "":
		return isRefused
	case !r.Probe.IsComplete:
		return endsEarly
	case !newHistory(r).hasAnsweredEnqueue():
		return noController
	}
	return Probed
}
