package recorder

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// overlapping returns a recording in which the parallel tests T/a and T/b have resumed, in this order.
func overlapping(p suite.FaultPlan) *recording {
	r := newRecording(p)
	r.report(wire.GoTest, "T", wire.Running)
	r.report(wire.GoTest, "T/a", wire.Running, wire.Paused)
	r.report(wire.GoTest, "T/b", wire.Running, wire.Paused)
	r.report(wire.GoTest, "T/a", wire.Running)
	r.report(wire.GoTest, "T/b", wire.Running)
	return r
}

func sentBy(test string) wire.Origin { return wire.Origin{Actor: wire.ActorTest, Test: test} }

func TestASharedControllerWorksForTheCreatorOfAnObject(t *testing.T) {
	r := overlapping(suite.FaultPlan{})
	reconciler := wire.Origin{Actor: wire.ActorController, Test: "T/b", Key: "order"}
	r.send(sentBy("T/a"), "create", "Order", "order", 201)
	r.send(sentBy("T/b"), "get", "Order", "order", 200)
	r.Read("Node /shared", `{"Actor":"controller","Test":"T/b","Key":"order"}`, "", r.now)
	r.send(reconciler, "create", "Pod", "web", 201)
	r.send(sentBy("T/b"), "delete", "Pod", "web", 200)
	r.Committed(engine.Change{Type: engine.Deleted, Ref: engine.Ref{Kind: "Pod", Name: "web"}})
	r.Inject(engine.Point{Process: wire.ActorController, Verb: engine.VerbDeliver, Kind: "Pod", Object: "web", Detail: engine.Deleted}, nil)
	expectEqual(t, "points of the creator", r.points("T/a"), []string{
		"test: create Order #1", "controller: read Node #1", "controller: create Pod #1", "controller: deliver Pod DELETED #1",
	})
	expectEqual(t, "points of the other test", r.points("T/b"), []string{"test: get Order #1", "test: delete Pod #1"})
}

func TestSubtestsOfOverlappingTests(t *testing.T) {
	r := overlapping(suite.FaultPlan{})
	r.send(sentBy("T/a"), "create", "Pod", "web", 201)
	r.report(wire.GoTest, "T/a/step", wire.Running)
	r.report(wire.GoTest, "T/b/step", wire.Running)
	r.send(sentBy("T/b/step"), "list", "Pod", "", 200)
	r.send(fromReconciler, "update", "Pod", "web", 200)
	r.Fail("T/a", &wire.FailedAssertion{}, r.now)
	waits := wire.Waits{ShortestLimit: time.Second}
	r.Observe(wire.TestProgress{Test: r.test("T/a/step").Test, State: wire.Running, Waits: waits}, r.now)
	expectEqual(t, "parents", r.test("T/a/step").Parents, []string{"T", "T/a"})
	expectEqual(t, "points", r.points("T/a/step"), []string{"controller: update Pod #1"})
	for _, test := range r.tests {
		expectEqual(t, test.Name+" has failed", test.Failure != nil, test.Name == "T/a")
		expectEqual(t, test.Name+" has waited", test.Waits == waits, test.Name == "T/a/step")
	}
}

func TestSpecsBesideAParallelTest(t *testing.T) {
	r := overlapping(suite.FaultPlan{})
	r.Observe(wire.TestProgress{Test: wire.Test{Kind: wire.Spec, Name: "spec"}, State: wire.Running, Runner: "T/a"}, r.now)
	r.send(sentBy("T/b"), "get", "Pod", "web", 200)
	r.Fail("T/a", &wire.FailedAssertion{}, r.now)
	expectEqual(t, "parents", r.test("spec").Parents, []string{"T", "T/a"})
	expectEqual(t, "the spec has failed", r.test("spec").Failure != nil, true)
	expectEqual(t, "points of the other test", r.points("T/b"), []string{"test: get Pod #1"})
}

func TestAPassingRunAwaitsOverlappingTests(t *testing.T) {
	for parallel, endsEarly := range map[int]bool{1: true, 8: false} {
		r := overlapping(suite.FaultPlan{Until: "T/a", SearchSettings: wire.SearchSettings{Parallel: parallel}})
		r.report(wire.GoTest, "T/a", wire.Passed)
		expectEqual(t, "done after one test", r.isDone, endsEarly)
		r.report(wire.GoTest, "T/b", wire.Passed)
		expectEqual(t, "done after both", r.isDone, true)
	}
}
