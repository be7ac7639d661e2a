// Package export writes a finding as a test that needs no vmreplay: a kubectl script, or a spec for an envtest suite.
//
// Suppose that the user creates a Site with the label tier: gold and then removes the label, which its Deployment keeps.
//
//  1. expectationOf turns the first difference that a JSONPath can state into a check. The reference run supplies the
//     value: {.metadata.labels.tier} of the Deployment is empty.
//  2. A planner turns the timeline into steps in a namespace of their own. Before the edit, the steps wait until the
//     Deployment has the label, so that a cluster without the operator does not pass.
//  3. Rehearse runs those steps in the simulation, without the scenario's fakes. The check must still fail. A second
//     rehearsal has only an API server, as envtest does.
//  4. ExportPlan.Script and ExportPlan.Spec render the plan. Both evaluate the same JSONPath as the rehearsal.
//
// A panic and a loop have no difference. Their scripts read the operator's log, or wait until an object stops changing.
//
// Each stage returns an error that says why a finding cannot be exported, rather than a test that asserts nothing.
package export
