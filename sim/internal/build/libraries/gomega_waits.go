package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
)

var gomegaWaits = &patch.Patch{
	Name:       "gomega-waits",
	Purpose:    "reports the time limit and the polling interval of each Eventually, and lets a search poll less",
	Necessity:  patch.AddsCapability,
	Capability: capability.WaitLimits,
	Audience:   patch.OnlySuites,
	Module:     gomega,
	Edits: []patch.SourceEdit{
		// At this statement, the variables timer and timeout are set, and nothing has been polled.
		patch.Func("internal/async_assertion.go", "AsyncAssertion.match").Statement("lock := sync.Mutex{}").
			After(`vmreplayNextPoll := assertion.vmreplayWaits(timer, timeout != nil)`),
		patch.Func("internal/async_assertion.go", "AsyncAssertion.match").Statement("nextPoll = assertion.afterPolling(").After(`
			if later := vmreplayNextPoll(); later != nil {
				nextPoll = later
			}`),
	},
	Adds: map[string]string{
		"internal/vmreplay_async_assertion.go": `package internal

import "time"

var vmreplayOnWait func(limit, interval time.Duration)

var vmreplayOnPoll func(began time.Time, limit, interval time.Duration) <-chan time.Time

func (assertion *AsyncAssertion) vmreplayWaits(began time.Time, hasLimit bool) func() <-chan time.Time {
	usual := func() <-chan time.Time { return nil }
	if vmreplayOnWait == nil || !hasLimit || assertion.asyncType != AsyncAssertionTypeEventually {
		return usual
	}
	limit := assertion.timeoutInterval
	interval := assertion.pollingInterval
	if limit < 0 {
		limit = assertion.g.DurationBundle.EventuallyTimeout
	}
	if interval < 0 {
		interval = assertion.g.DurationBundle.EventuallyPollingInterval
	}
	vmreplayOnWait(limit, interval)
	if vmreplayOnPoll == nil || assertion.mustPassRepeatedly > 1 {
		return usual
	}
	return func() <-chan time.Time { return vmreplayOnPoll(began, limit, interval) }
}
`,
	},
}
