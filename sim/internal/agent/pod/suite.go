package pod

import (
	"os"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/detector"
	"github.com/vmreplay/vmreplay/sim/internal/agent/filewatch"
	"github.com/vmreplay/vmreplay/sim/internal/agent/network"
	"github.com/vmreplay/vmreplay/sim/internal/agent/view"
)

// EnterSuite gives the calling program an in-memory network and file watchers, and makes the programs that it starts end
// with it. isolated says that the process has a new network namespace. With privateFiles, package os writes to copies of
// the host's files. That is for a system on which IsolateCommand fails, and a started program would not see those copies.
func EnterSuite(env *agent.Env, isolated, privateFiles bool) {
	if s, err := view.SystemIsolator(); err == nil && isolated {
		s.RaiseLoopback()
	}
	n := network.InstallForSuite(env)
	startHook = (&programs{policy: programsOnHost, uses: &useLog{}, started: map[int]bool{}}).start
	hostPath := func(name string) string { return name }
	var files *mounts
	if privateFiles {
		files = copiesOfHost(os.TempDir())
		pathUseHook = func(use int, name string) string {
			detector.EnterSimulator()
			defer detector.LeaveSimulator()
			return files.path(use, name)
		}
		hostPath = func(name string) string { return pathUseHook(useRead, name) }
	} else if view.IsInView() {
		view.AllowRenames()
	}
	installSuiteSockets(n, files)
	filewatch.Install(hostPath)
}
