package terminal

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
)

func TestMeterGivesTheSpeedOfASlowSearch(t *testing.T) {
	for done, want := range map[int]string{0: "0 schedules, none finished,", 4: "4 schedules, 2.5s each,", 10: "10 schedules, 1/s,", 500: "500 schedules, 50/s,"} {
		if got := meterLine("drain", faults.SearchProgress{Done: done, Total: 1000}, 10*time.Second, time.Minute); !strings.Contains(got, want) {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
