package cli

import (
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// maskSecrets learns the credentials of the command line and of the shell, and masks the streams of the process.
func (a *App) maskSecrets(args []string) {
	stderr := &mask.Stream{To: a.Err}
	mask.Begin(args, a.Scratch.Dir(), stderr)
	command := ""
	if len(args) > 0 {
		command = args[0]
	}
	switch command {
	case wire.HostCommand: // the streams are those of a test binary, as under go test
	case explore.WorkerCommand, explore.TestCommand: // another process decodes standard output
		a.Err = stderr
	default:
		a.Out = &mask.Stream{To: a.Out}
		a.Err = stderr
	}
}
