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

// waitsEdit makes Gomega report the time limit and the polling interval of each Eventually.
var waitsEdit = dependencyEdit{
	module:     "github.com/onsi/gomega",
	file:       "internal/async_assertion.go",
	without:    "a search does not know the time limits of the specs",
	isMissed:   true,
	insertions: []insertion{{after: "\ttimeout := assertion.afterTimeout()", text: "; assertion.vmreplayWaits(timeout != nil)"}},
	added: `package internal

import "time"

var vmreplayOnWait func(limit, interval time.Duration)

func (assertion *AsyncAssertion) vmreplayWaits(hasLimit bool) {
	if vmreplayOnWait == nil || !hasLimit || assertion.asyncType != AsyncAssertionTypeEventually {
		return
	}
	limit, interval := assertion.timeoutInterval, assertion.pollingInterval
	if limit < 0 {
		limit = assertion.g.DurationBundle.EventuallyTimeout
	}
	if interval < 0 {
		interval = assertion.g.DurationBundle.EventuallyPollingInterval
	}
	vmreplayOnWait(limit, interval)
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
