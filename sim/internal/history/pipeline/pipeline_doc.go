// Package pipeline connects the stages that try, diff, reproduce and init share.
//
//	repository -> setup.OperatorUnderTest
//	loop.Task -> loop.Case -> setup.Loaded -> loop.CaseResult -> loop.Violation -> triage.Triage -> finding
//
// A command opens a pipeline, executes its tasks, and summarizes the result:
//
//	p, err := pipeline.OpenBest(ctx, options, pipeline.Role{})
//	defer p.Close()
//	created, err := p.CreateSamples(p.Clock.Limit)
//	_, err = p.Do(p.Clock.Limit, pipeline.Search(p, created))
//	result := pipeline.Conclude(p).Result()
//
// A pipeline tests one revision with one installation. If another installation gets the operator further, OpenBest
// returns a pipeline for that one. diff and the upgrade test open a second pipeline for the earlier revision.
package pipeline
