package scenario

import "github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"

// A Log is the stubbed log of one or more containers.
type Log struct {
	Match     string // a label selector for pods; empty matches all
	Container string // empty matches all
	Text      string
	Optional  bool `json:",omitempty"` // no warning is given if nothing uses the stub
	Pos       Pos  `json:"-"`
}

func (d *document) logs(to *[]Log) syntax.Field {
	return syntax.List(d.Reader, "logs", "stubs for the container logs that controllers read", to, func(l *Log) syntax.Mapping {
		return syntax.Mapping{What: "the log", At: &l.Pos, Fields: syntax.Fields{
			d.Selector("match", "selects the pods; defaults to all", &l.Match),
			d.Text("container", "the container name; defaults to all containers", &l.Container),
			d.AnyText("text", "the content of the log, available from the start of the pod", &l.Text),
			d.optionalStub(&l.Optional),
		}}
	}).Explained(
		`The first matching entry is used. A container without a matching entry has an empty log, and the report mentions it.`,
		`given:
  logs:
    - {match: app=queue, container: server, text: "ready to serve"}`)
}
