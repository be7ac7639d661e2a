package diskcache

import (
	"os"
	"testing"
)

func TestTheRecordsOfTestsStayWithinTheirSize(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	if err := SaveTestRun("old", nil); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(TestRuns("old")[0], int64(maxTestRunsSize)+1); err != nil {
		t.Fatal(err)
	}
	if err := SaveTestRun("new", nil); err != nil {
		t.Fatal(err)
	}
	if TestRuns("old") != nil || len(TestRuns("new")) != 1 {
		t.Errorf("the cache has %q, want only the new record", TestRuns(""))
	}
}
