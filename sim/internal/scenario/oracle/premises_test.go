package oracle_test

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// oracleNames returns the names of all oracles that a scenario can list.
func oracleNames() (names []string) {
	for _, word := range check.Words.Words() {
		if o, is := word.New().(*check.Oracle); is {
			names = append(names, o.Name)
		}
	}
	return names
}

func TestAnOracleLacksItsPremiseIfNothingHappens(t *testing.T) {
	for _, name := range oracleNames() {
		r := runTwice(t, load(t, scenarioText("", "", only(name), "name: idle, mark: true")), "", seeded)
		canFail := name == check.RestartChangesNothing // it needs only a controller
		if got := r.Checks[0]; !got.OK || (got.Lacks == "") != canFail {
			t.Errorf("got %+v", got)
		}
	}
}

func TestAnOracleFindsItsPremiseWithACorrectOperator(t *testing.T) {
	scheduled := create(`exports: "* * * * *", deadline: 60`)
	base := createNamed("base", "external: true, runtime: {image: base}")
	histories := map[string]historyCase{
		"cleans-up":                {events: events(create("size: s"), remove("Site", ""))},
		"recovers":                 {events: events(create("size: bad"), edit("size: s"))},
		"repairs":                  {events: events(create("size: s"), remove("ConfigMap", ""))},
		"path-independent":         {events: events(create("size: s"), edit("size: l"))},
		"restart-changes-nothing":  {events: events(create("size: s"))},
		"input-stays":              {events: events(create("cached: false"))},
		"leaves-others-alone":      {events: events(create("size: s"), createNamed("second", "size: l"))},
		"later-work-follows":       {quirks: "30s", events: events(scheduled, edit("target: omega"))},
		"status-is-true":           {quirks: "counts", events: events(create("pod: zone-a"))},
		"admitted-works":           {events: events(create("size: s"))},
		"fields-have-effect":       {events: events(create("size: s"), edit("size: l"))},
		"zero-arrives":             {events: events(create("limit: 0"))},
		"requests-are-valid":       {events: events(create("size: s"))},
		"finished-work-stays":      {quirks: "10s", events: events(create("task: true"), setStatus("Site", "task", "phase: Succeeded"), "delete: {kind: Site, name: shops/task}")},
		"ticks-give-work":          {quirks: "1m", events: events(scheduled, edit("deadline: 10"))},
		"referenced-values-arrive": {events: events(base, create("base: base"))},
		"respects-owners":          {events: events(createHeld("role: true"))},
	}
	for _, name := range oracleNames() {
		h, isListed := histories[name]
		if !isListed {
			t.Fatalf("want a history for the oracle %s", name)
		}
		r := sim.Run(t, load(t, scenarioText("", "", only(name), h.events...)), h.quirks, seeded)
		if got := r.Checks[0]; r.Red() || got.Vacuous || got.Lacks != "" {
			t.Errorf("%s: want a pass that lacks nothing, got %+v", name, r.Checks)
		}
	}
}

func TestAnEditOfAGoodSpecIsNoRecovery(t *testing.T) {
	r := sim.Run(t, load(t, scenarioText("", "", only("recovers"), create("size: s"), edit("size: l"))), "", seeded)
	if got := r.Checks[0]; !got.OK || got.Lacks == "" {
		t.Errorf("want a pass that lacks a bad spec, got %+v", got)
	}
}
