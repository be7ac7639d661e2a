package racefile

import (
	"reflect"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

func TestAFaultOfTheResourceVersionSurvivesItsFile(t *testing.T) {
	s, race := sample(t, "rings")
	race.Schedule = race.Schedule.WithFault(suite.DigitBefore("test: update Pod #1"))
	content := Of(s, race).Text()
	write(t, "copy.yaml", content)
	if f := find(t, "copy.yaml"); !reflect.DeepEqual(&f.Race, race) || f.Text() != content {
		t.Errorf("read %+v from\n%s", f, content)
	}
	for _, noWrite := range []string{"test: get Pod #1", "update Pod"} {
		write(t, "copy.yaml", strings.Replace(content, "test: update Pod #1", noWrite, 1))
		const want = "versionGainsDigitBefore: expected the point of a write"
		if _, err := Find("copy.yaml"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: want an error with %q, got %v", noWrite, want, err)
		}
	}
}
