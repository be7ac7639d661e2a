package findings

import (
	"fmt"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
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
	for name, want := range map[string]string{
		"The reconciler of restores in a namespace with a quota should delete the claim":         `"The reconciler of … quota should delete the claim" fails`,
		"TestConfigSecretChanges/with_different_config_secret_data,_the_hash_annotation_changes": `"TestConfigSecretChanges/…_hash_annotation_changes" fails`,
	} {
		if got := TitleOf(&races.Race{Test: wire.Test{Name: name}}); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
