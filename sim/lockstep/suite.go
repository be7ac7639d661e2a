package lockstep

import (
	"net/http"
	"os"
	"testing"
)

// Package sim/internal/suite/guest runs a whole test binary as one program. It reaches the functions of this file through
// exported names that exist only in the copy of lockstep that is built into such a binary.
var _, _, _ = serveSuite, enterSuite, reportProgress

// servesSuite is true in a process that has called serveSuite.
var servesSuite bool

// serveSuite is like Serve, for a process in which no test has begun. newBubble calls its argument in a new bubble.
func serveSuite(newBubble func(func()), programs map[string]Program) error {
	servesSuite, mainStarted = true, true
	inBubble = func(_ *testing.T, f func()) { newBubble(f) }
	return serve(nil, connectToParent(), programs)
}

// enterSuite gives the calling program an in-memory network and file watchers, and makes the programs that it starts end
// with it. isolated says that the process has a new network namespace. With privateFiles, package os writes to copies of
// the host's files. That is for a system on which IsolateCommand fails, and a started program would not see those copies.
func enterSuite(env *Env, isolated, privateFiles bool) {
	if s, ok := any(namespaces{}).(isolator); ok && isolated {
		s.raiseLoopback()
	}
	n := &network{env: env, clients: map[string]*http.Client{}, listeners: map[string]*listener{}}
	podNetwork = n
	packetHook = n.openPacket
	interfacesHook = podInterfaces
	noSignals = true
	startHook = (&programs{policy: programsOnHost, uses: &useLog{}, started: map[int]bool{}}).start
	hostPath := func(name string) string { return name }
	var files *mounts
	if privateFiles {
		files = copiesOfHost(os.TempDir())
		pathUseHook = func(use int, name string) string {
			enterSimulator()
			defer leaveSimulator()
			return files.path(use, name)
		}
		hostPath = func(name string) string { return pathUseHook(useRead, name) }
	} else if isInView() {
		fileUseHook = prepareRename
	}
	installSuiteSockets(n, files)
	installWatchers(hostPath)
}

// reportProgress tells the watchdogs of this process and of its parent that a program waits in real time on purpose.
func reportProgress(env *Env) {
	r := env.host.(*process).run
	r.turns.Add(1)
	r.engine.(heartbeater).heartbeat()
}
