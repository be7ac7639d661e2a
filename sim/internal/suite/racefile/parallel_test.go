package racefile

import (
	"strings"
	"testing"
)

func TestARaceKeepsItsLimitOfParallelTests(t *testing.T) {
	s, race := sample(t, "rings")
	usual := Of(s, race).Text()
	s.Args = append(s.Args, "-test.parallel=3")
	released := strings.Replace(usual, "parallel: 8\n", "", 1)
	for content, want := range map[string]int{usual: 8, Of(s, race).Text(): 3, released: 1} {
		write(t, "copy.yaml", content)
		replay := find(t, "copy.yaml").Configure(s).Case(1, race.Schedule.Plan())
		if replay.Plan.Parallel != want {
			t.Errorf("the replay has the limit %d, want %d for\n%s", replay.Plan.Parallel, want, content)
		}
	}
	write(t, "copy.yaml", released+"parallel: 0\n")
	if _, err := Find("copy.yaml"); err == nil || !strings.Contains(err.Error(), "at least 1") {
		t.Errorf("got the error %v for a limit of 0", err)
	}
}
