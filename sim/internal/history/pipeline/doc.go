// Package pipeline connects the stages that try, diff, reproduce and init share, has the task with which each command
// starts the loop, and concludes the search.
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
//
// # Strategies
//
// Search goes for breadth, because try does not know what it is looking for: every scenario gets its sweep before any
// gets 30 schedules, and 30 before any gets 200. GuidedStrategy goes for depth, because reproduce has a bug report: if the
// history "delete the Gear" logs the first two of three reported lines, that history gets faults before other histories
// run. Tracing only edits fields.
//
// Varied is the strategy of explore --vary. It starts from a scenario that the user wrote, and so needs no discovery and no
// Pipeline, but it has the same histories and the same finding.Set.
//
// # Upgrades
//
// A ReleaseTest tests whether the working tree can take over from an earlier revision of the operator. For example,
// release v1.2 sets up the sample, and the working tree's operator then replaces it. If the new operator changes a
// Deployment's pod template, every user's pods restart on the upgrade. Package upgrade recognizes such a hazard in a run.
// OpenBase opens the earlier revision. FindHazards chooses the moments of the takeovers, runs them, and passes the
// hazards to triage.
package pipeline
