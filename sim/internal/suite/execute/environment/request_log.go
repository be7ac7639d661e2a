package environment

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/requestlog"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// loggedServer returns the server for the engine. The server logs its requests if requestlog.EnvFolder is set, unless the
// run repeats another.
func (e *SimulatedEnvironment) loggedServer(s *wire.Server, version kubeversion.Version) (engine.Server, error) {
	if !e.IsFirstRun() {
		return e.server, nil
	}
	log, err := requestlog.Create(requestlog.ServerStart{
		Suite: e.Dir, Kubernetes: version.String(), Flags: s.Flags, Files: s.Files, EtcdArgs: s.EtcdArgs, HasFakes: len(e.Fakes.Names) > 0,
	})
	if err != nil {
		return nil, err
	}
	e.server.log = log
	return log.Tap(e.server, func() uint64 { return e.server.api.Version() }), nil
}

// CloseLog completes the log of requests, if there is one.
func (e *SimulatedEnvironment) CloseLog() error { return e.server.log.Close() }
