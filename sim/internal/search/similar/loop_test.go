package similar

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// A script is a source of schedules that are their own sightings. Each list is the result of one call of Next.
type script struct {
	batches [][]Sighting
	judged  int
}

func (s *script) Next() []Sighting {
	if len(s.batches) == 0 {
		return nil
	}
	next := s.batches[0]
	s.batches = s.batches[1:]
	return next
}

func (s *script) Run(all []Sighting) []Sighting       { return all }
func (s *script) LongestDelay(Sighting) time.Duration { return time.Duration(s.judged) * time.Second }

func (s *script) Judge(_, run Sighting) Sighting {
	s.judged++
	return run
}

func TestTry(t *testing.T) {
	gone := []string{"op: get Pod a #1"}
	for name, c := range map[string]struct {
		unapplied []string
		batches   [][]Sighting
		want      ReplayStatus
		judged    int
		says      string
	}{
		"nothing is similar":               {nil, nil, Passes, 0, "passes, and there is no similar one"},
		"nothing replaces a fault":         {gone, [][]Sighting{{Irrelevant}}, Untested, 1, `(the run has no "op: get Pod a #1"), and there is no similar one`},
		"all pass":                         {gone, [][]Sighting{{LacksBug}, {LacksBug, Irrelevant}}, Passes, 3, "2 similar schedules did not show the bug, with delays of up to 2s"},
		"a failure ends the loop":          {nil, [][]Sighting{{LacksBug, ShowsBug, Stuck}}, FailsNearby, 2, "this similar one fails"},
		"a stuck run starts no other":      {nil, [][]Sighting{{Stuck, LacksBug}, {ShowsBug}}, Inconclusive, 2, "1 of 2 similar schedules had no verdict"},
		"a failure outweighs a stuck run":  {nil, [][]Sighting{{Stuck, ShowsBug}}, FailsNearby, 2, "this similar one fails"},
		"an interrupt is no pass":          {nil, [][]Sighting{{LacksBug, Interrupted, LacksBug}}, Inconclusive, 2, "interrupted after 1 similar schedule"},
		"an unknown sighting is not green": {nil, [][]Sighting{{ShowsBug + 1}}, Inconclusive, 1, "no verdict"},
	} {
		s := &script{batches: c.batches}
		a := Try(c.unapplied, s)
		text := a.Describe("bug")
		if a.Status() != c.want || s.judged != c.judged || !strings.Contains(text, c.says) {
			t.Errorf("%s: want %d after %d runs with %q, got %d after %d with %q", name, c.want, c.judged, c.says, a.Status(), s.judged, text)
		}
	}
}

func TestTheVerdictOfAReplay(t *testing.T) {
	const passed, failed, unfinished = verdict.Passed, verdict.Failed, verdict.Unfinished
	policies := []ReplayPolicy{{}, {Strict: true}, {Accepted: true}, {Strict: true, Accepted: true}}
	for status, want := range map[ReplayStatus][]verdict.ItemResult{
		Inconclusive: {unfinished, unfinished, unfinished, unfinished},
		Absent:       {unfinished, failed, passed, failed},
		Untested:     {unfinished, failed, passed, failed},
		FailsAnyway:  {failed, failed, passed, passed},
		Fails:        {failed, failed, passed, passed},
		FailsNearby:  {failed, failed, passed, passed},
		Passes:       {passed, passed, passed, passed},
	} {
		for i, policy := range policies {
			if got := status.Result(policy); got != want[i] {
				t.Errorf("status %d with %+v: want %v, got %v", status, policy, want[i], got)
			}
		}
	}
}
