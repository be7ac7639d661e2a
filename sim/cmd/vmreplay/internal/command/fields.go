package command

import (
	"context"
	"errors"

	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
)

// Fields finds out what each field of an operator's kinds does. It creates the samples as Try does, and traces their fields
// until all are done, the time is up or ctx ends.
func Fields(ctx context.Context, o *pipeline.Options) (*generate.FieldMap, error) {
	p, err := pipeline.OpenBest(ctx, o, pipeline.Role{Quiet: true})
	if err != nil {
		return nil, err
	}
	defer p.Close()
	var tracing pipeline.Tracing
	created, err := p.CreateSamples(p.Clock.Limit)
	if err == nil {
		_, err = p.Do(p.Clock.CreationEnd(p.Clock.Limit), tracing.Task(p, created))
	}
	if err != nil && ctx.Err() == nil { // a signal may have killed a build
		return nil, err
	}
	if len(tracing.Map().Kinds) == 0 && ctx.Err() == nil {
		if p.Clock.Expired {
			return nil, errors.New("no field could be traced: the time ran out before a sample was created; give a longer --for")
		}
		return nil, errors.New("no field could be traced: expected a sample that the operator creates without a failure; vmreplay try says what fails")
	}
	return tracing.Map(), nil
}
