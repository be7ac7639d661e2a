package testbinary

import (
	"runtime"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
)

func TestWhoSendsARequest(t *testing.T) {
	for name, c := range map[string]struct {
		stack  []runtime.Frame
		isTest bool
	}{
		"a test that calls Reconcile":    {hooktest.StackOf(hooktest.ReconcileFrame, hooktest.TestFileFrame, "testing.tRunner"), true},
		"a spec":                         {hooktest.StackOf(hooktest.LibraryFrame, hooktest.LibraryFrame, "github.com/onsi/ginkgo/v2/internal.(*Suite).runNode.func3"), true},
		"a goroutine of a test":          {hooktest.StackOf(hooktest.LibraryFrame, hooktest.TestFileFrame), true},
		"the same through a wrapper":     {hooktest.StackOf(hooktest.LibraryFrame, hooktest.TestFileFrame, "sync.(*WaitGroup).Go.func1"), true},
		"TestMain":                       {hooktest.StackOf(hooktest.LibraryFrame, "main.main", "runtime.main", hooktest.LibraryFrame), true},
		"a controller that calls a fake": {hooktest.StackOf(hooktest.TestFileFrame, hooktest.ReconcileFrame, hooktest.LibraryFrame, hooktest.LibraryFrame), false},
	} {
		hooktest.ExpectEqual(t, name, stacks.BelongsToTest(c.stack), c.isTest)
	}
}

func TestThePlaceIsTheInnermostOwnLine(t *testing.T) {
	hooktest.WithOwnModule(t)
	hooktest.ExpectEqual(t, "below a library", stacks.OwnPlace(hooktest.StackOf(hooktest.LibraryFrame, hooktest.ReconcileFrame, hooktest.TestFileFrame)), "controller.go:7")
	hooktest.ExpectEqual(t, "a module with a longer name", stacks.OwnPlace(hooktest.StackOf("example.com/operator-tools.Run tools.go")), "")
	inlined := hooktest.StackOf("example.com/operator.Run.Poll.func1 /cache/library@v1.0.0/poll.go")[0]
	hooktest.ExpectEqual(t, "an inlined library is the user's", stacks.IsWrittenByUser(inlined), false)
}

func TestCachedCallersAreTheCallers(t *testing.T) {
	var plain, cached []string
	for _, f := range stacks.Callers() {
		plain = append(plain, f.Function)
	}
	for _, f := range stacks.CachedCallers() {
		cached = append(cached, f.Function)
	}
	hooktest.ExpectEqual(t, "functions", cached, plain)
}
