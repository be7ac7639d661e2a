package testbinary

import (
	"runtime"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/guesttest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
)

func TestWhoSendsARequest(t *testing.T) {
	for name, c := range map[string]struct {
		stack  []runtime.Frame
		isTest bool
	}{
		"a test that calls Reconcile":    {guesttest.StackOf(guesttest.ReconcileFrame, guesttest.TestFileFrame, "testing.tRunner"), true},
		"a spec":                         {guesttest.StackOf(guesttest.LibraryFrame, guesttest.LibraryFrame, "github.com/onsi/ginkgo/v2/internal.(*Suite).runNode.func3"), true},
		"a goroutine of a test":          {guesttest.StackOf(guesttest.LibraryFrame, guesttest.TestFileFrame), true},
		"the same through a wrapper":     {guesttest.StackOf(guesttest.LibraryFrame, guesttest.TestFileFrame, "sync.(*WaitGroup).Go.func1"), true},
		"TestMain":                       {guesttest.StackOf(guesttest.LibraryFrame, "main.main", "runtime.main", guesttest.LibraryFrame), true},
		"a controller that calls a fake": {guesttest.StackOf(guesttest.TestFileFrame, guesttest.ReconcileFrame, guesttest.LibraryFrame, guesttest.LibraryFrame), false},
	} {
		guesttest.ExpectEqual(t, name, stacks.BelongsToTest(c.stack), c.isTest)
	}
}

func TestThePlaceIsTheInnermostOwnLine(t *testing.T) {
	guesttest.WithOwnModule(t)
	guesttest.ExpectEqual(t, "below a library", stacks.OwnPlace(guesttest.StackOf(guesttest.LibraryFrame, guesttest.ReconcileFrame, guesttest.TestFileFrame)), "controller.go:7")
	guesttest.ExpectEqual(t, "a module with a longer name", stacks.OwnPlace(guesttest.StackOf("example.com/operator-tools.Run tools.go")), "")
	inlined := guesttest.StackOf("example.com/operator.Run.Poll.func1 /cache/library@v1.0.0/poll.go")[0]
	guesttest.ExpectEqual(t, "an inlined library is the user's", stacks.IsWrittenByUser(inlined), false)
}

func TestCachedCallersAreTheCallers(t *testing.T) {
	var plain, cached []string
	for _, f := range stacks.Callers() {
		plain = append(plain, f.Function)
	}
	for _, f := range stacks.CachedCallers() {
		cached = append(cached, f.Function)
	}
	guesttest.ExpectEqual(t, "functions", cached, plain)
}
