package tree

// These edits of a suite's libraries serve the search for races: see package sim/internal/suite/races.

// failuresEdit makes Ginkgo report a failure at once, on the goroutine that fails.
var failuresEdit = dependencyEdit{
	module:   "github.com/onsi/ginkgo/v2",
	file:     "internal/failer.go",
	without:  "a search cannot tell at which line a spec fails",
	isMissed: true,
	insertions: []insertion{
		{after: "\nfunc (f *Failer) Fail(message string, location types.CodeLocation) {", text: " vmreplayFails(message, location);"},
		{after: "\t\tf.state = types.SpecStatePanicked", text: "; vmreplayFails(forwardedPanic, location)"},
	},
	added: `package internal

import (
	"fmt"

	"github.com/onsi/ginkgo/v2/types"
)

var vmreplayOnFailure func(message, file string, line int)

func vmreplayFails(message interface{}, at types.CodeLocation) {
	if vmreplayOnFailure != nil {
		vmreplayOnFailure(fmt.Sprint(message), at.FileName, at.LineNumber)
	}
}
`,
}

// waitsEdit makes Gomega report the time limit and the polling interval of each Eventually, and lets a search poll less.
var waitsEdit = dependencyEdit{
	module:   "github.com/onsi/gomega",
	file:     "internal/async_assertion.go",
	without:  "a search does not know the time limits of the specs",
	isMissed: true,
	insertions: []insertion{
		{after: "\ttimeout := assertion.afterTimeout()", text: "; vmreplayNextPoll := assertion.vmreplayWaits(timer, timeout != nil)"},
		{after: "nextPoll = assertion.afterPolling()", text: "; if later := vmreplayNextPoll(); later != nil { nextPoll = later }"},
	},
	added: `package internal

import "time"

var vmreplayOnWait func(limit, interval time.Duration)

var vmreplayOnPoll func(began time.Time, limit, interval time.Duration) <-chan time.Time

func (assertion *AsyncAssertion) vmreplayWaits(began time.Time, hasLimit bool) func() <-chan time.Time {
	usual := func() <-chan time.Time { return nil }
	if vmreplayOnWait == nil || !hasLimit || assertion.asyncType != AsyncAssertionTypeEventually {
		return usual
	}
	limit, interval := assertion.timeoutInterval, assertion.pollingInterval
	if limit < 0 {
		limit = assertion.g.DurationBundle.EventuallyTimeout
	}
	if interval < 0 {
		interval = assertion.g.DurationBundle.EventuallyPollingInterval
	}
	if vmreplayOnWait(limit, interval); vmreplayOnPoll == nil || assertion.mustPassRepeatedly > 1 {
		return usual
	}
	return func() <-chan time.Time { return vmreplayOnPoll(began, limit, interval) }
}
`,
}

// reconcilesEdit lets a control run enqueue each key again that a controller has reconciled.
var reconcilesEdit = dependencyEdit{
	module:   controllerRuntime,
	file:     "pkg/internal/controller/controller.go",
	without:  "a search cannot enqueue its keys again",
	isMissed: true,
	insertions: []insertion{{
		after: "\nfunc (c *Controller[request]) Reconcile(ctx context.Context, req request) (_ reconcile.Result, err error) {",
		text:  " if vmreplayOnReconcile != nil && c.Queue != nil { vmreplayOnReconcile(c, req, func() { c.Queue.Add(req) }) };",
	}},
	added: "package controller\n\nvar vmreplayOnReconcile func(controller, key interface{}, enqueue func())\n",
}
