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
//
// # What a test checks
//
// The test has short pauses, unless those hide the bug. A script creates cluster-scoped objects only with
// --cluster-scoped, and never the initial ones, which count as part of the installation. The script of the page's "Copy
// as an issue" is not rehearsed, so it keeps the scenario's full pauses. A scenario with fakes gets no such script.
//
// The test checks one value, even if the finding has several differences. It takes the highest-ranked one without a
// generated name or value. A check that a claim grows needs a StorageClass that allows expansion, which kind's default
// class does not. A check that an admitted object gets its child also fails if no operator runs.
//
// If rejecting a bad spec would fix the bug, a rejection by the schema, a webhook or an admission policy passes the
// test too. If the fix adds that webhook or policy, set VALIDATOR to its name, or the script exits with 2.
//
// The spec is one Ginkgo It, for Gomega 1.25 or later. It takes the name of its package and of the suite's
// client.Client variable from the folder of --out. Without --out, these names are controller and k8sClient.
//
// # Panics and loops
//
// Any panic in the log fails the script, recovered or not, so a fix that only leads to the next panic does not pass.
// The script passes if the input is rejected, or if no panic comes for at least 30 s after the operator has reacted.
// Without a reaction, such as a status or a log line that names the test's namespace, the exit code is 2.
//
// For a hot loop, a write loop, flapping or growth, the script watches the object that the operator writes most often.
// It passes once the object's resourceVersion has stayed the same for 1.5 times the loop's longest pause, and for at
// least 5 s. If the loop creates objects, their UIDs must stay the same instead, for at least 30 s. A fix that still
// writes the object more often than that does not pass.
//
// # What cannot be exported
//
// A finding cannot be exported if:
//
//   - it needs a fault, a restart, a failing pod, a change to a node, a fake, or a wait of more than 15 minutes;
//   - only the operator's process shows it, as with an exit, a missing permission, a logged error, or a loop whose
//     requests change nothing;
//   - it is a panic at the operator's start, or in a webhook that thereby rejects a write;
//   - it says that a field has no effect, or comes from a check that the user wrote;
//   - it is only about generated names or values.
//
// A finding that needs pods, volumes, workload controllers, the garbage collector or the deletion of a namespace can
// only be a script, because envtest lacks these. A panic and a loop can only be scripts too.
package export
