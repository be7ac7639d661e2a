package scenario

import (
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// An Exec is the stubbed result of a command that is executed in a container.
type Exec struct {
	Match    string // a label selector for pods; empty matches all
	Command  string // may contain the wildcard *
	Stdout   string
	Stderr   string
	ExitCode int
	Optional bool `json:",omitempty"` // no warning is given if nothing uses the stub
	Pos      Pos  `json:"-"`
}

func (d *document) exec(to *[]Exec) syntax.Field {
	return syntax.List(d.Reader, "exec", "stubs for the commands that controllers execute in pods", to, func(e *Exec) syntax.Mapping {
		return syntax.Mapping{What: "the command", At: &e.Pos, Fields: syntax.Fields{
			d.Selector("match", "selects the pods; defaults to all", &e.Match),
			d.Text("command", "the command with its arguments; * matches any text", &e.Command).Needed(),
			d.AnyText("stdout", "the standard output", &e.Stdout),
			d.AnyText("stderr", "the standard error", &e.Stderr),
			d.Number("exitCode", "the exit code; defaults to 0", &e.ExitCode, 0, 255),
			d.optionalStub(&e.Optional),
		}}
	}).Explained(
		`The first matching entry answers. A program that runs its own main function uses WebSocket or SPDY as in a real cluster, and the request is a decision point like any other. A command without a matching entry is rejected, and the report shows the entry to add. Standard input is ignored.`,
		`given:
  exec:
    - {match: app=queue, command: "queuectl status *", stdout: running}
    - {command: "*", stderr: no such command, exitCode: 127}`)
}
