package naming

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestSyncNamesIgnoreWhatTheCompilerChooses(t *testing.T) {
	for _, c := range []struct{ site, caller, want string }{
		{"(*Queue[...]).Get", "(*Controller).work", "lock in Queue.Get from Controller.work"},
		{"(*Queue).Run.func2", "setUp", "lock in Run from setUp"},
		{"Start.(*Queue).Run.func7.1", "setUp.gowrap1", "lock in Run from setUp"},
		{"(*Queue).Run-range1", "setUp.deferwrap2", "lock in Run from setUp"},
		{"sum256", "TestOldName.func3", "lock in sum256 from the test"},
		{"sum256", "(*Suite).TestNewName", "lock in sum256 from the test"},
		{"sum256", "init.func12.4.1", "lock in sum256 from the test"},
	} {
		site := wire.StackLine{File: "queue.go", Function: c.site}
		place := wire.SyncPlace{Verb: wire.SyncLock, Site: site, Stack: []wire.StackLine{site, {File: "queue_test.go", Function: c.caller}}}
		if got := SyncName(&place); got != c.want {
			t.Errorf("%s called by %s: got %q, want %q", c.site, c.caller, got, c.want)
		}
	}
}
