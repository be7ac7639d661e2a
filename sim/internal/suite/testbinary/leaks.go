package testbinary

import (
	"slices"
	"strings"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
)

// These hooks get the text of runtime.Stack before a check for leaks parses it.

//go:linkname goleakHook go.uber.org/goleak/internal/stack.vmreplayEdit
var goleakHook func(dump []byte) []byte

//go:linkname gleakHook github.com/onsi/gomega/gleak/goroutine.vmreplayEdit
var gleakHook func(dump []byte) []byte

//go:linkname linksGoleak go.uber.org/goleak/internal/stack.vmreplayLinked
var linksGoleak bool

//go:linkname linksGleak github.com/onsi/gomega/gleak/goroutine.vmreplayLinked
var linksGleak bool

// mayCheckLeaks reports whether the suite could notice the goroutines of a connection, or their absence.
func mayCheckLeaks() bool { return linksGoleak || linksGleak }

func installLeakChecks() {
	goleakHook = func(dump []byte) []byte {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		return []byte(asOnRealEnvtest(string(dump)))
	}
	gleakHook = goleakHook
}

// A goroutineText is the part of a dump that describes one goroutine: a header, two lines for each frame, and two for its creator.
type goroutineText string

// asOnRealEnvtest returns the dump that a suite would have without the simulation. The first goroutine is the caller, and stays.
func asOnRealEnvtest(dump string) string {
	var all []goroutineText
	for text := range strings.SplitSeq(strings.TrimSuffix(dump, "\n"), "\n\n") {
		all = append(all, goroutineText(text))
	}
	kept := []string{string(all[0])}
	for _, g := range all[1:] {
		if !g.isOfSimulation() && !g.isOfAPIServer(all) {
			kept = append(kept, g.withRealSocket())
		}
	}
	return strings.Join(kept, "\n\n") + "\n"
}

func (g goroutineText) has(text string) bool { return strings.Contains(string(g), text) }

func (g goroutineText) isOfSimulation() bool {
	return g.has("created by vmreplay/") || g.has("vmreplay/testbinary.Main(") || g.has("vmreplay/agent/bubble.(*run).root(")
}

// isOfAPIServer reports whether a goroutine serves a connection in place of kube-apiserver, which is another process on real
// envtest. Only its ancestors tell such a goroutine from one of the suite's own servers.
func (g goroutineText) isOfAPIServer(all []goroutineText) bool {
	if g.has("\nvmreplay/testbinary.(*apiServer).listen.") || g.has("\nvmreplay/testbinary.(*apiServer).ServeHTTP(") {
		return true
	}
	_, creator, _ := strings.Cut(string(g), "\ncreated by ")
	creator, _, _ = strings.Cut(creator, "\n")
	_, parentID, hasParent := strings.Cut(creator, " in goroutine ")
	if !hasParent {
		return false
	}
	header := "goroutine " + parentID + " "
	parent := slices.IndexFunc(all, func(other goroutineText) bool { return strings.HasPrefix(string(other), header) })
	return parent >= 0 && all[parent].isOfAPIServer(all)
}

// waitForSocket is the state and the innermost frame of a goroutine that waits for a real socket.
const waitForSocket = "[IO wait]:\ninternal/poll.runtime_pollWait(...)\n\truntime/netpoll.go:1\n"

// withRealSocket replaces the frames of a wait for an in-memory socket, because suites excuse a connection by the innermost function
// of its goroutine, as with goleak.IgnoreTopFunction("internal/poll.runtime_pollWait").
func (g goroutineText) withRealSocket() string {
	header, frames, _ := strings.Cut(string(g), "\n")
	if !strings.HasPrefix(frames, "vmreplay/agent/network.") {
		return string(g)
	}
	for strings.HasPrefix(frames, "vmreplay/") || strings.HasPrefix(frames, "\t") {
		_, frames, _ = strings.Cut(frames, "\n")
	}
	name, _, _ := strings.Cut(header, "[")
	return name + waitForSocket + frames
}
