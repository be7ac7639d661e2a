package diagnose

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// A revision is an engine.Revision that has only content.
type revision struct {
	engine.Revision
	content map[string]any
}

func (r revision) Content() map[string]any { return r.content }

// gear returns a sample named "one" with more fields in YAML flow style.
func gear(fields string) *discover.Sample {
	return &discover.Sample{RepositoryObject: objects.Parse("", []byte("{apiVersion: a/v1, kind: Gear, metadata: {name: one}, "+fields+"}"))[0]}
}

// request returns a trace with one request.
func request(process, verb, kind, object, outcome string) *engine.Trace {
	return &engine.Trace{Steps: []engine.Step{{Point: engine.Point{Process: process, Verb: verb, Kind: kind, Object: object}, Outcome: outcome}}}
}
