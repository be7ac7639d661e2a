package runquery

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// runOfWrites returns a run with writes such as "test Pod web 1; controller Pod web gone": an actor, a kind, a name and a value.
func runOfWrites(writes string) *suite.TestRun {
	t := &suite.TestRun{Failure: &wire.FailedAssertion{}}
	for i, write := range strings.Split(writes, ";") {
		w := strings.Fields(write)
		c := engine.Change{Ref: engine.Ref{Kind: w[1], Name: w[2]}}
		if w[3] != "gone" {
			c.After = racestest.ModelObject{Object: c.Ref, Value: w[3]}
		}
		t.Operations = append(t.Operations, &suite.Operation{
			Point: engine.Point{Process: w[0], Verb: "update", Kind: w[1]}, Object: c.Ref, Origin: &wire.Origin{Actor: w[0]},
			At: time.Duration(i+1) * time.Second, Changes: []engine.Change{c},
		})
	}
	return t
}

func TestWhatCountsAsAWrongState(t *testing.T) {
	const order = "test Order web 1;"
	passing := runOfWrites(order + "controller Pod web-b7k2p red; controller Pod web-x9z4m blue; test Order web gone; controller Pod web-b7k2p gone")
	for name, c := range map[string]struct{ writes, want string }{
		"other generated names": {"controller Pod web-z5t8w red; controller Pod web-c2v6n blue", ""},
		"a detour":              {"controller Pod a green; controller Pod c red; controller Pod c gone; controller Pod a red; controller Pod b blue", ""},
		"an Event":              {"controller Pod a red; controller Pod b blue; controller Event a failed", ""},
		"a missing object":      {"controller Pod a red", "1 instead of 2"},
		"a leak":                {"controller Pod a red; controller Pod b blue; controller Secret a red", "Secret"},
		"another value":         {"controller Pod a red; controller Pod b green", "green instead of blue"},
	} {
		if got := StateDifference(runOfWrites(order+c.writes), passing); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got the difference %q, want %q", name, got, c.want)
		}
	}
}

func TestHowTheWritesOfATestDiffer(t *testing.T) {
	const usual = "test Order web red; controller Pod web red; test Order web blue"
	for writes, want := range map[string]struct{ isOther, overtakes bool }{
		usual: {false, false},
		"test Order web red; controller Pod web red; test Order web green": {true, false},
		"test Order web red; test Order web blue; controller Pod web red":  {false, true},
		"test Order web red; controller Pod web green":                     {false, false},
	} {
		racestest.ExpectEqual(t, writes+": has another write", OtherWrite(runOfWrites(writes), runOfWrites(usual)) != nil, want.isOther)
		racestest.ExpectEqual(t, writes+": overtakes the controller", OvertakingWrite(runOfWrites(writes), runOfWrites(usual)) != nil, want.overtakes)
	}
}

// A labelledObject is a revision that has only labels.
type labelledObject struct {
	racestest.ModelObject
	labels map[string]any
}

func (o labelledObject) Content() map[string]any {
	return map[string]any{"metadata": map[string]any{"labels": o.labels}}
}

func TestKeysThatBlurToOnePathKeepAllValues(t *testing.T) {
	object := labelledObject{labels: map[string]any{"web-x7k2p": "red", "web-9fj4d": "blue", "web-b7k2p": "green"}}
	for range 20 { // for several orders of the map
		racestest.ExpectEqual(t, "values", slices.Collect(maps.Values(fieldsOf(object))), []string{"blue, green, red"})
	}
}

func TestAWriteThatOnlyRemovesAFieldIsAChange(t *testing.T) {
	before := labelledObject{labels: map[string]any{"app": "web", "stale": "yes"}}
	after := labelledObject{labels: map[string]any{"app": "web"}}
	write := func(after engine.Revision) *suite.Operation {
		return &suite.Operation{Changes: []engine.Change{{Before: before, After: after}}}
	}
	racestest.ExpectEqual(t, "a removal", changesMoreThanTimes(write(after)), true)
	racestest.ExpectEqual(t, "no change", changesMoreThanTimes(write(before)), false)
}
