package stalls

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestWhereAGoroutineCanStall(t *testing.T) {
	hooktest.WithOwnModule(t)
	hooktest.NewFakeRuntime()
	for caller, want := range map[string]bool{
		hooktest.ReconcileFrame:             true,
		hooktest.LibraryFrame:               true,
		"net/http.(*Transport).getConn":     false,
		"github.com/onsi/gomega.Eventually": false,
	} {
		stack := hooktest.StackOf("vmreplay/testbinary.hook", "runtime.askForStall", "sync.(*Mutex).Lock", caller, hooktest.TestFileFrame)
		site, isPlace := siteIn(stack, wire.SyncLock)
		hooktest.ExpectEqual(t, caller, isPlace, want)
		hooktest.ExpectEqual(t, caller+": site", site, 3)
	}
}
