package tasktest_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// finalState is the name of the check that all children exist, and no others.
const finalState = "final-state"

// scenarioOf returns a scenario in which some processes from a source tree run for a minute.
func scenarioOf(processes ...string) *run.LoadedScenario {
	s := &scenario.Scenario{Metadata: scenario.Metadata{Name: "shop"}, Until: time.Minute, Expect: []check.Check{{Name: finalState, Demand: &check.Ends{}}}}
	for _, name := range processes {
		s.Controllers = append(s.Controllers, scenario.Controller{Name: name, Type: run.TypeTree})
	}
	return looptest.Scenario(s)
}

// A creator is a scripted operator that creates and watches the children of a Shop. Its zero value is correct.
type creator struct {
	// drops is the kind whose create it does not retry.
	drops string
	// doubles is the kind of which it creates a second child if the event of the first is a second late.
	doubles string
	// takes, if set, returns how long a run lasts on the clock of the test.
	takes func() time.Duration
}

// children are in the order of their creation. One line of the operator creates the first two, and another the third.
var children = []struct {
	engine.Ref
	line int
}{
	{refOf("ConfigMap", "left"), 10}, {refOf("ConfigMap", "right"), 10}, {refOf("ConfigMap", "extra"), 20},
	{refOf("Secret", "shop"), 30}, {refOf("Service", "shop"), 40},
}

func (op creator) script(r *looptest.ScriptedRun) {
	if op.takes != nil {
		time.Sleep(op.takes())
	}
	r.WaitUntil(time.Second)
	r.Write(engine.User, "create", shop, object(shop, "spec", nil))
	r.Deliver(operator, engine.Added, shop)
	asExpected := true
	for _, child := range children {
		if !op.create(r, child.Ref, child.line) {
			asExpected = false
		} else if late := r.Deliver(operator, engine.Added, child.Ref); late >= time.Second && child.Kind == op.doubles {
			asExpected = !op.create(r, refOf(child.Kind, "second"), child.line)
		}
	}
	r.WaitUntil(time.Minute)
	r.Check(finalState, asExpected)
}

func (op creator) create(r *looptest.ScriptedRun, child engine.Ref, line int) (ok bool) {
	for !r.Write(operator, "create", child, object(child, "data", nil), "main.go:5 main.create", fmt.Sprintf("main.go:%d main.sync", line)) {
		r.LogError(operator, "cannot create the "+child.Kind+": etcdserver: request timed out")
		if child.Kind == op.drops {
			return false
		}
	}
	return true
}

func (op creator) world() *looptest.ScriptedWorld { return &looptest.ScriptedWorld{Script: op.script} }

// queryOf returns the search of a world as part of a task.
func queryOf(t *loop.T, w *looptest.ScriptedWorld) *faults.Query {
	simulate := func(s *run.LoadedScenario, _ string, _ []run.RunnableController, _ run.Runner, c loop.Case) *run.Result {
		r := w.Load(c)().Result
		r.Scenario = s
		return r
	}
	return &faults.Query{Task: t, Setting: faults.Setting{Scenario: scenarioOf(operator)}, Simulate: simulate}
}

// A faultSearch is a series of searches for faults in one world.
type faultSearch struct {
	faults.Course
	world *looptest.ScriptedWorld
	// found describes the schedule of each finding of the latest search.
	found []string
}

// search returns the task of the next search, whose runner has some workers.
func (s *faultSearch) search(workers int, o faults.Options) loop.Task {
	return func(t *loop.T) {
		t.Reorder(loop.Order{Class: loop.Faults})
		q := queryOf(t, s.world)
		q.Options, q.Course, q.Workers.Jobs = o, &s.Course, workers-1 // the case that is due has a worker of its own
		report, err := faults.Drive(t.Context(), q)
		if !t.Check(err) {
			return
		}
		s.found = nil
		for _, f := range report.Findings {
			s.found = append(s.found, describeSchedule(f.Schedule))
		}
	}
}

// describeSchedule names each fault by its effect and its decision point, such as "fail create Secret shop".
func describeSchedule(s fault.Schedule) string {
	var all []string
	for _, f := range s {
		effect := fmt.Sprintf("%T", f.Effect)
		switch e := f.Effect.(type) {
		case nil:
			effect = "delay"
		case fault.Status:
			effect = "fail"
		case fault.Crash:
			effect = "crash " + e.When
		}
		all = append(all, effect+" "+strings.NewReplacer(operator+": ", "", "default/", "", " #1", "").Replace(f.Point))
	}
	return strings.Join(all, ", ")
}

// schedulesIn describes the schedules with faults that have run in a world.
func schedulesIn(w *looptest.ScriptedWorld) (all []string) {
	for _, c := range w.Begun() {
		all = append(all, describeSchedule(c.Schedule))
	}
	return slices.DeleteFunc(all, func(s string) bool { return s == "" })
}
