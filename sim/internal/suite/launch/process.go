package launch

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/child"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
)

// A process starts commands for a session.
type process struct {
	child.ProcessStarter
	session *session.TestSession
	// isWrapped reports that the user's command has started this process, and may ignore its exit code.
	isWrapped bool
	// ownFlags is Options.OwnFlags. It is nil under a command of the user.
	ownFlags []string
	// observed holds the files that make the ordinary binaries of go test -c record their runs, by path.
	observed map[string][]byte
	// replaced holds the files that the build of the suites takes in place of those on disk, by path.
	replaced map[string][]byte
	// listed holds the packages of the go test command that this process stands in for.
	listed []packages.GoListEntry
}

// lister returns the lister of the session's packages.
func (p *process) lister() packages.PackageLister {
	return packages.PackageLister{ProcessStarter: p.ProcessStarter, Scope: p.session.Scope}
}
