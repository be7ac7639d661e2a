package stalls

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/guesttest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestWhereAGoroutineCanStall(t *testing.T) {
	guesttest.WithOwnModule(t)
	guesttest.NewFakeRuntime()
	for caller, want := range map[string]bool{
		guesttest.ReconcileFrame:            true,
		guesttest.LibraryFrame:              true,
		"net/http.(*Transport).getConn":     false,
		"github.com/onsi/gomega.Eventually": false,
	} {
		stack := guesttest.StackOf("vmreplay/testbinary.hook", "runtime.askForStall", "sync.(*Mutex).Lock", caller, guesttest.TestFileFrame)
		site, isPlace := siteIn(stack, wire.SyncLock)
		guesttest.ExpectEqual(t, caller, isPlace, want)
		guesttest.ExpectEqual(t, caller+": site", site, 3)
	}
}
