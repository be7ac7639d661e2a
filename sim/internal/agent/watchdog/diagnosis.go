package watchdog

import (
	"cmp"
	"fmt"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// A blockKind is the way in which a goroutine stops virtual time.
type blockKind int

const (
	blockedOtherwise blockKind = iota
	blockedOnLock
	blockedOnIO
	blockedOnChannel
	spinning
)

// A blocker is a goroutine that keeps virtual time from advancing, because synctest does not see it
// as durably blocked.
type blocker struct {
	kind     blockKind
	function string // the innermost function of the controller or its libraries; see ownFrame
	state    string // from the stack header, such as "IO wait"
}

// Functions of package bubble as they appear in stacks.
const (
	exchangeWaitFrame = "/bubble.(*exchange).wait" // a request that waits for the engine
	rootFrame         = "/bubble.(*run).root"
)

// waitsForTurn is what the patched runtime adds to the state of a runnable goroutine while another one runs.
const waitsForTurn = "waiting for its turn"

// Diagnose explains which goroutines keep virtual time from advancing, and appends their stacks.
func Diagnose(stacks []string) string {
	var blockers []blocker
	var reasons, shown []string
	for _, stack := range suspects(stacks) {
		if b, ok := blockerOf(stack); ok {
			blockers, shown = append(blockers, b), append(shown, stack)
		}
	}
	if len(blockers) == 0 {
		return "all goroutines are blocked, but virtual time does not advance\n\n" + strings.Join(stacks, "\n\n")
	}
	var causes []string
	for _, stack := range stacks {
		if cause := indirectCause(stack, blockers); cause != "" {
			causes, shown = append(causes, cause), append(shown, stack)
		}
	}
	for _, b := range blockers {
		reasons = append(reasons, b.describe(len(causes) > 0))
	}
	if self.ServesSuite { // the stacks of a suite go to a file, which has room for all
		others := slices.DeleteFunc(slices.Clone(stacks), func(stack string) bool { return slices.Contains(shown, stack) })
		shown = append(shown, others...)
	}
	return strings.Join(append(reasons, causes...), "; ") + "\n\n" + strings.Join(shown, "\n\n")
}

// suspects leaves out the goroutines that only wait for their turn. It keeps them if no other one stops virtual time,
// because a loop that calls runtime.Gosched has just given up the turn whenever the watchdog runs.
func suspects(stacks []string) []string {
	others := slices.DeleteFunc(slices.Clone(stacks), func(stack string) bool { return strings.Contains(stack, waitsForTurn) })
	for _, stack := range others {
		if _, blocks := blockerOf(stack); blocks {
			return others
		}
	}
	return stacks
}

// blockerOf classifies a goroutine by its stack. It returns false if the goroutine lets virtual
// time advance.
func blockerOf(stack string) (blocker, bool) {
	header, _, _ := strings.Cut(stack, "\n")
	_, state, _ := strings.Cut(header, "[")
	state, _, _ = strings.Cut(state, "]")
	if strings.Contains(state, "(durable)") || strings.HasPrefix(state, "synctest.") {
		return blocker{}, false
	}
	state, _, _ = strings.Cut(state, ",")
	b := blocker{function: ownFrame(stack), state: state}
	switch {
	case strings.HasPrefix(state, "sync.") && self.Repeats():
		return blocker{}, false
	case strings.HasPrefix(state, "sync."):
		b.kind = blockedOnLock
	case state == "IO wait" || state == "syscall":
		b.kind = blockedOnIO
	case strings.HasPrefix(state, "chan ") || strings.HasPrefix(state, "select"):
		b.kind = blockedOnChannel
	case state == "running" || state == "runnable":
		b.kind = spinning
	}
	return b, true
}

// describe renders a blocker. holderFound says whether some goroutine could hold a lock.
func (b blocker) describe(holderFound bool) string {
	name := goroutineName(b.function)
	switch b.kind {
	case blockedOnLock:
		if !holderFound {
			return fmt.Sprintf("%s waits for a lock (%s): no other goroutine could hold it, so this one locked it twice or the holder has exited", name, b.state)
		}
		return fmt.Sprintf("%s waits for a lock (%s) whose holder sleeps or waits for a response", name, b.state)
	case blockedOnIO:
		return fmt.Sprintf("%s waits for the network or a file (%s), which is outside the simulation", name, b.state) + metricsHint(b.function)
	case blockedOnChannel:
		return fmt.Sprintf("%s waits for a channel that was created outside the simulated run (%s)", name, b.state)
	case spinning:
		return name + " runs and never blocks"
	default:
		return fmt.Sprintf("%s is in state %q", name, b.state)
	}
}

// metricsHint says how to disable the metrics server, which a controller-runtime manager starts
// by default, if function belongs to that server.
func metricsHint(function string) string {
	if !strings.Contains(function, "controller-runtime/pkg/metrics/server.") {
		return ""
	}
	return `: in the manager's ctrl.Options, set Metrics: server.Options{BindAddress: "0"}`
}

// indirectCause describes how a goroutine that does not stop virtual time itself may cause the
// blockers to do so, or returns "". It may hold their lock, wait for the HTTP response that they
// read, or sleep in steps so small that the run makes no progress.
func indirectCause(stack string, blockers []blocker) string {
	header, _, _ := strings.Cut(stack, "\n")
	function := ownFrame(stack)
	sleeps, waitsForEngine := strings.Contains(header, "[sleep"), strings.Contains(stack, exchangeWaitFrame)
	onLock := func(b blocker) bool { return b.kind == blockedOnLock }
	libraryIO := func(b blocker) bool { return b.kind == blockedOnIO && b.function == "" }
	switch {
	case slices.ContainsFunc(blockers, onLock):
		switch {
		case strings.Contains(stack, rootFrame):
		case waitsForEngine:
			return goroutineName(function) + " waits for a response and may be the holder"
		case sleeps:
			return goroutineName(function) + " sleeps and may be the holder"
		}
	case len(blockers) == 1 && blockers[0].kind == spinning && blockers[0].function == "" && sleeps:
		return goroutineName(function) + " sleeps in a loop of very short steps, so virtual time barely advances"
	case slices.ContainsFunc(blockers, libraryIO) && strings.Contains(stack, "\nnet/http.") && !waitsForEngine && function != "":
		return function + " waits for its HTTP response"
	}
	return ""
}

func goroutineName(function string) string { return cmp.Or(function, "a goroutine") }

// genericPackages are the packages whose functions do not identify a controller's code. An entry
// that ends with a slash matches all packages below it.
var genericPackages = []string{
	"runtime", "runtime/", "internal/", "sync", "sync/", "time", "context", "syscall", "os", "os/", "io", "bufio", "net", "net/", "crypto/",
	"testing", "testing/", "k8s.io/client-go/rest", "k8s.io/client-go/transport", "k8s.io/client-go/gentype",
}

// ownFrame returns the innermost function of a stack that belongs to the controller or to a
// library that it chose, or "" if there is none.
func ownFrame(stack string) string {
	for line := range strings.SplitSeq(stack, "\n") {
		if strings.HasPrefix(line, "goroutine ") || strings.HasPrefix(line, "created by") || strings.HasPrefix(line, "\t") || line == "" {
			continue
		}
		name := line
		if i := strings.LastIndex(line, "("); i > 0 { // pkg.f(args) or pkg.(*T).m(args)
			name = line[:i]
		}
		if pkg, _ := goroutine.SplitFunctionName(name); !isGeneric(pkg) {
			return name
		}
	}
	return ""
}

// isGeneric reports whether pkg is one of genericPackages, or a part of the agent or of one of its copies.
func isGeneric(pkg string) bool {
	agentPath := path.Dir(reflect.TypeFor[blocker]().PkgPath())
	switch folders := pkg + "/"; {
	case strings.HasPrefix(folders, agentPath+"/"), strings.HasPrefix(pkg, "vmreplay/"):
		return true
	case strings.HasSuffix(folders, "/sim/lockstep/"), strings.Contains(folders, "/vmreplay_lockstep/"):
		return true
	}
	return slices.ContainsFunc(genericPackages, func(generic string) bool {
		return pkg == generic || strings.HasSuffix(generic, "/") && strings.HasPrefix(pkg, generic)
	})
}
