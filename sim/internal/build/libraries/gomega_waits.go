package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

var gomegaWaits = &patch.Patch{
	Name:       "gomega-waits",
	Purpose:    "reports the time limit and the polling interval of each Eventually",
	Necessity:  patch.AddsCapability,
	Capability: capability.WaitLimits,
	Audience:   patch.OnlySuites,
	Module:     gomega,
	Edits: []patch.SourceEdit{
		patch.Func("internal/async_assertion.go", "AsyncAssertion.Should").Prepend(`assertion.vmreplayWaits()`),
		patch.Func("internal/async_assertion.go", "AsyncAssertion.ShouldNot").Prepend(`assertion.vmreplayWaits()`),
	},
	Adds: map[string]string{
		"internal/vmreplay_waits.go": `package internal

import (
	"reflect"
	"time"
)

var vmreplayOnWait func(limit, interval time.Duration)

func (assertion *AsyncAssertion) vmreplayWaits() {
	if vmreplayOnWait == nil {
		return
	}
	if limit, interval, hasLimit := assertion.vmreplayLimits(); hasLimit {
		vmreplayOnWait(limit, interval)
	}
}

func (assertion *AsyncAssertion) vmreplayLimits() (limit, interval time.Duration, hasLimit bool) {
	defaults := assertion.g.DurationBundle
	limit = assertion.timeoutInterval
	interval = assertion.pollingInterval
	hasLimit = true
	if limit < 0 {
		limit = defaults.EventuallyTimeout
		// A context replaces the default limit. Versions before 1.35 lack the field.
		enforced := reflect.ValueOf(defaults).FieldByName("EnforceDefaultTimeoutsWhenUsingContexts")
		isEnforced := enforced.IsValid() && enforced.Bool()
		hasLimit = assertion.ctx == nil || isEnforced
	}
	if interval < 0 {
		interval = defaults.EventuallyPollingInterval
	}
	return limit, interval, hasLimit && assertion.asyncType == AsyncAssertionTypeEventually
}
`,
	},
}
