package findings

import (
	"fmt"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

func TestEarlierTestsDoNotDisplaceTheFault(t *testing.T) {
	var r races.Race
	for _, name := range []string{"a", "b", "c", "d", "e", "f"} {
		r.Schedule.Entries = append(r.Schedule.Entries, races.FaultedTest{Name: name})
		r.Trigger = append(r.Trigger, fmt.Sprintf("%q runs first", name))
	}
	r.Trigger = append(r.Trigger, `"f" resumes 1ms late`, "a goroutine stalls")
	want := []string{"5 other tests run first", `"f" runs first`, `"f" resumes 1ms late`, "a goroutine stalls"}
	if got := briefTrigger(&r); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestATitleHasBothEndsOfALongName(t *testing.T) {
	var race races.Race
	race.Test.Name = "The reconciler of restores in a namespace with a quota should delete the claim"
	if got, want := TitleOf(&race), `"The … with a quota should delete the claim" fails`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
