package guest

import (
	"runtime"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// stackOf makes a stack from frames such as "example.com/library.Run library.go", innermost first.
func stackOf(frames ...string) (stack []runtime.Frame) {
	for _, text := range append(frames, "runtime.goexit") {
		function, file, _ := strings.Cut(text, " ")
		stack = append(stack, runtime.Frame{Function: function, File: file, Line: 7})
	}
	return stack
}

// withOwnModule makes example.com/operator the user's module.
func withOwnModule(t *testing.T) {
	t.Helper()
	usual := ownModule
	ownModule = func() string { return "example.com/operator" }
	t.Cleanup(func() { ownModule = usual })
}

const (
	reconcileFrame = "example.com/operator/controller.(*R).Reconcile controller.go"
	testFileFrame  = "example.com/operator/controller.TestA.func1 a_test.go"
	libraryFrame   = "example.com/library.Run library.go"
)

func TestWhoSendsARequest(t *testing.T) {
	for name, c := range map[string]struct {
		stack  []runtime.Frame
		isTest bool
	}{
		"a test that calls Reconcile":    {stackOf(reconcileFrame, testFileFrame, "testing.tRunner"), true},
		"a spec":                         {stackOf(libraryFrame, libraryFrame, "github.com/onsi/ginkgo/v2/internal.(*Suite).runNode.func3"), true},
		"a goroutine of a test":          {stackOf(libraryFrame, testFileFrame), true},
		"the same through a wrapper":     {stackOf(libraryFrame, testFileFrame, "sync.(*WaitGroup).Go.func1"), true},
		"TestMain":                       {stackOf(libraryFrame, "main.main", "runtime.main", libraryFrame), true},
		"a controller that calls a fake": {stackOf(testFileFrame, reconcileFrame, libraryFrame, libraryFrame), false},
	} {
		expectEqual(t, name, belongsToTest(c.stack), c.isTest)
	}
}

func TestThePlaceIsTheInnermostOwnLine(t *testing.T) {
	withOwnModule(t)
	expectEqual(t, "below a library", ownPlace(stackOf(libraryFrame, reconcileFrame, testFileFrame)), "controller.go:7")
	expectEqual(t, "a module with a longer name", ownPlace(stackOf("example.com/operator-tools.Run tools.go")), "")
	inlined := stackOf("example.com/operator.Run.Poll.func1 /cache/library@v1.0.0/poll.go")[0]
	expectEqual(t, "an inlined library is the user's", isWrittenByUser(inlined), false)
}

func TestWhereAGoroutineCanStall(t *testing.T) {
	withOwnModule(t)
	newFakeRuntime()
	for caller, want := range map[string]bool{
		reconcileFrame:                      true,
		libraryFrame:                        true,
		"net/http.(*Transport).getConn":     false,
		"github.com/onsi/gomega.Eventually": false,
	} {
		stack := stackOf("vmreplay/guest.hook", "runtime.askForStall", "sync.(*Mutex).Lock", caller, testFileFrame)
		site, isPlace := siteIn(stack, wire.SyncLock)
		expectEqual(t, caller, isPlace, want)
		expectEqual(t, caller+": site", site, 3)
	}
}

func TestCachedCallersAreTheCallers(t *testing.T) {
	var plain, cached []string
	for _, f := range callers() {
		plain = append(plain, f.Function)
	}
	for _, f := range cachedCallers() {
		cached = append(cached, f.Function)
	}
	expectEqual(t, "functions", cached, plain)
}
