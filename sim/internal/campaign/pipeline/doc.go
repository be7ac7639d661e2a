// Package pipeline connects the stages that try, diff, reproduce and init share.
//
//	repository -> prepare.Subject
//	Strategy -> campaign.Case -> campaign.Runner -> simrun.Result -> triage.Violation -> triage.Triage -> finding
//
// A command opens a pipeline, runs a strategy on it, and summarizes the result:
//
//	p, err := pipeline.OpenBest(ctx, options, pipeline.Role{})
//	defer p.Close()
//	err = p.Run(strategy.NewRounds(p), p.Clock.Limit)
//	result := summary.New(p).Result()
//
// A pipeline tests one revision with one installation. If another installation gets the operator further, OpenBest
// returns a pipeline for that one. diff and the upgrade test open a second pipeline for the earlier revision.
package pipeline
