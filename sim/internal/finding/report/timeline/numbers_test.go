package timeline_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
)

// Numbers adds a column and changes nothing else.
func TestNumbers(t *testing.T) {
	lines := func(o timeline.Options) []string {
		var out strings.Builder
		if err := timeline.Print(&out, sample(), o); err != nil {
			t.Fatal(err)
		}
		all := strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
		return all[:len(all)-1] // the last line is about the whole run
	}
	var numbers, rest []string
	for _, line := range lines(timeline.Options{Notes: true, Fields: true, Numbers: true}) {
		numbers, rest = append(numbers, strings.Fields(line[:6])...), append(rest, line[6:])
	}
	if diff := cmp.Diff([]string{"STEP", "1", "2", "3"}, numbers); diff != "" {
		t.Errorf("the first column (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(lines(timeline.Options{Notes: true, Fields: true}), rest); diff != "" {
		t.Errorf("the other columns (-want +got):\n%s", diff)
	}
}
