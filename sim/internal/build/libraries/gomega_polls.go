package libraries

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var gomegaPolls = &patch.Patch{
	Name:      "gomega-polls",
	Purpose:   "lets a search poll less",
	Necessity: patch.SavesTime,
	Audience:  patch.OnlySuites,
	Needs:     "gomega-waits",
	Module:    gomega,
	Edits: []patch.SourceEdit{
		// The variable timer holds the start of the assertion.
		patch.Func("internal/async_assertion.go", "AsyncAssertion.match").Statement("nextPoll = assertion.afterPolling(").After(`
			if later := assertion.vmreplayNextPoll(timer); later != nil {
				nextPoll = later
			}`),
	},
	Adds: map[string]string{
		"internal/vmreplay_polls.go": `package internal

import "time"

var vmreplayOnPoll, vmreplayOnConsistentPoll func(began time.Time, limit, interval time.Duration) <-chan time.Time

func (assertion *AsyncAssertion) vmreplayNextPoll(began time.Time) <-chan time.Time {
	if vmreplayOnConsistentPoll != nil && assertion.asyncType == AsyncAssertionTypeConsistently {
		limit := assertion.timeoutInterval
		if limit < 0 {
			limit = assertion.g.DurationBundle.ConsistentlyDuration
		}
		interval := assertion.pollingInterval
		if interval < 0 {
			interval = assertion.g.DurationBundle.ConsistentlyPollingInterval
		}
		return vmreplayOnConsistentPoll(began, limit, interval)
	}
	if vmreplayOnPoll == nil || assertion.mustPassRepeatedly > 1 {
		return nil
	}
	limit, interval, hasLimit := assertion.vmreplayLimits()
	if !hasLimit {
		return nil
	}
	return vmreplayOnPoll(began, limit, interval)
}
`,
	},
}
