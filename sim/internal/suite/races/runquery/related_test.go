package runquery

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// runWithOrder has the writes of runOfWrites, which are creates by a worker named after the actor. The test then reads an Order.
func runWithOrder(writes string) *suite.TestRun {
	r := runOfWrites(writes)
	for _, w := range r.Operations {
		w.Changes[0].Type = engine.Added
		if !w.ByTest() {
			w.Worker = w.Actor + " web"
		}
	}
	read := &suite.Operation{Point: engine.Point{Verb: "get"}, Object: engine.Ref{Kind: "Order"}, Origin: &wire.Origin{Actor: wire.ActorTest}}
	r.Operations = append(r.Operations, read)
	return r
}

func TestOnlyAWorkloadOfTheFailureIsAnExcuse(t *testing.T) {
	for writes, want := range map[string]bool{
		"shop Deployment web 1": true,
		"hosting Deployment web 1; hosting Site web 1; shop Site web 1": true,
		"agents DaemonSet web 1": false,
		"test DaemonSet web 1":   false,
	} {
		scope := ScopeOf(runWithOrder(writes+"; shop Order web failed"), runWithOrder(writes+"; shop Order web ready"))
		racestest.ExpectEqual(t, writes, scope.HasWorkload(), want)
	}
}

func TestOnlyANewErrorOfTheFailureIsAWait(t *testing.T) {
	retrying := func(queue, order, message string) *suite.TestRun {
		r := runWithOrder("mail Letter web 1; shop Order web " + order)
		key := wire.PendingKey{Key: "web", State: wire.KeyWaiting, IsRetry: true, Reconciled: []time.Duration{1, 2, 3}}
		r.Failure.Queues = []wire.QueueState{{Name: queue, Pending: []wire.PendingKey{key}}}
		r.Errors = []suite.ReconcileError{{Worker: queue + " web", Text: message, At: time.Minute}}
		return r
	}
	for name, c := range map[string]struct {
		queue, usualError string
		isWait            bool
	}{
		"a new error":                 {"shop", "busy", true},
		"an error of the passing run": {"shop", "not ready", false},
		"an error of other work":      {"mail", "busy", false},
	} {
		_, isWait := RetryingKey(retrying(c.queue, "failed", "not ready"), retrying(c.queue, "ready", c.usualError))
		racestest.ExpectEqual(t, name, isWait, c.isWait)
	}
}
