package tasktest_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history/upgrade"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

var takeover = upgrade.Takeover{At: 2 * time.Minute}

// A release is what an operator does from the time at which it takes over.
type release func(*looptest.ScriptedRun, upgrade.Takeover)

func harmless(r *looptest.ScriptedRun, at upgrade.Takeover) { r.WaitUntil(at.At + time.Minute) }

func panics(r *looptest.ScriptedRun, at upgrade.Takeover) {
	r.Result.Trace.Recovered = []engine.Note{{At: at.At, Process: operator, Text: "nil map"}}
	harmless(r, at)
}

// fights is a release that is in a hot loop for as long as the old one runs too.
func fights(r *looptest.ScriptedRun, at upgrade.Takeover) {
	if r.Check(check.HotLoop, at.Apart); at.Apart {
		harmless(r, at)
	}
}

func hangs(r *looptest.ScriptedRun, _ upgrade.Takeover) { r.Result.Status = run.Hung }

// succession returns the takeover by a release from an operator that has created a ConfigMap.
func succession(next release) upgrade.Succession {
	child := refOf("ConfigMap", "shop")
	create := func(r *looptest.ScriptedRun, process string) {
		r.Write(engine.User, "create", shop, object(shop, "spec", nil))
		r.Write(process, "create", child, object(child, "data", nil))
	}
	return upgrade.Succession{
		Load: func(at upgrade.Takeover) (loop.World, error) {
			return &looptest.ScriptedWorld{Scenario: scenarioOf(upgrade.OldPrefix+operator, operator), Script: func(r *looptest.ScriptedRun) {
				create(r, upgrade.OldPrefix+operator)
				r.WaitUntil(at.Last())
				next(r, at)
			}}, nil
		},
		Fresh: func(upgrade.Takeover) []loop.Case {
			w := &looptest.ScriptedWorld{Scenario: scenarioOf(operator), Script: func(r *looptest.ScriptedRun) { create(r, operator) }}
			return []loop.Case{{World: w, Seed: 1}, {World: w, Seed: 2}}
		},
	}
}

func TestAnUpgradeIsComparedWithItsControl(t *testing.T) {
	const perTakeover = 3 // the takeover and two fresh installations
	for _, test := range []struct {
		name              string
		change, control   release
		known, overwrites bool
		hazards           []upgrade.HazardType
		takeovers         int
	}{
		{name: "no hazard needs no control", change: harmless, control: panics, takeovers: 1},
		{name: "a hazard of the change", change: panics, control: harmless, hazards: []upgrade.HazardType{upgrade.Crashes}, takeovers: 2},
		{name: "a hazard of every restart", change: panics, control: panics, takeovers: 2},
		{name: "a known hazard needs no control", change: panics, control: harmless, known: true, takeovers: 1},
		{name: "nothing is reported without a control", change: panics, control: hangs, takeovers: 2},
		{name: "a loop that ends with the old pod", change: fights, control: harmless, overwrites: true, takeovers: 2},
	} {
		t.Run(test.name, func(t *testing.T) {
			u := &upgrade.UpgradeTest{Change: succession(test.change), Control: succession(test.control), Known: func(string) bool { return test.known }}
			var o upgrade.TakeoverResult
			runs := looptest.Do(t, 2, func(task *loop.T) {
				var err error
				o, err = u.Run(task, takeover, true)
				task.Check(err)
			})
			var hazards []upgrade.HazardType
			for _, h := range o.Hazards {
				hazards = append(hazards, h.Type)
			}
			wantEqual(t, test.hazards, hazards)
			if o.Overwrites != test.overwrites || runs != test.takeovers*perTakeover || o.Run.Red() {
				t.Errorf("got %+v in %d runs, want Overwrites: %t in %d takeovers", o, runs, test.overwrites, test.takeovers)
			}
		})
	}
}

func TestAnUpgradeWithoutAllItsRunsHasNoHazards(t *testing.T) {
	for _, stops := range []bool{false, true} {
		u := &upgrade.UpgradeTest{Change: succession(hangs)}
		if stops {
			u.Change = succession(panics)
		}
		looptest.Do(t, 1, func(task *loop.T) {
			task.Observe = func(task *loop.T, _ loop.Case, _ loop.CaseResult) (again bool) {
				if stops {
					task.Stop()
				}
				return false
			}
			if o, err := u.Run(task, takeover, true); err == nil || errors.Is(err, context.Canceled) != stops || len(o.Hazards) > 0 {
				t.Errorf("stopped: %t, got %+v and the error %v, want only the reason why the upgrade has not run", stops, o, err)
			}
		})
	}
}
