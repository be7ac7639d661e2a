// Package probes chooses the probes of a search, and judges their runs.
//
// A test that passes leaves a valid world, with the author's own set-up and fakes. A probe stops the test, waits until the
// controllers are idle, and goes one step further: it enqueues every key, or deletes one object that a reconcile has read.
// Suppose that a controller creates a Service and does not watch Services. The probe deletes the Service and waits two
// minutes, in which nothing happens. It then enqueues every key, and the Service returns. So the controller had work to
// do, and nothing woke it.
//
// Plan reads the run without faults, and orders the probes by the lines that they reach (plan*.go). Package execute/probing
// takes the steps of one probe. Judge applies the rules to the record of that run, one rule in each file rule_*.go. The rules
// need no specification, because they hold for every level-triggered controller.
//
// A false alarm costs more than a miss, so each rule reports only what it can explain with an object and a line.
//
// # The path of a probe
//
// Paths begin at the parent of this folder.
//
//  1. probes.Plan reads the run without faults, and orders the probes by the lines that they reach. A task in
//     races/search/probe_search.go runs them beside the rounds.
//  2. In the test binary, testbinary/probe.go stops the test at each write and at the end of its body, and asks the host whether
//     to sleep, to enqueue every key or to go on.
//  3. execute/probing answers, changes the cluster, and records the writes, the queues and the panics. testbinary/wire/probe.go
//     lists the steps of each action, which testbinary/inject also takes for confirm.
//  4. probes.Judge applies the rules to that record. The plan, the steps and the rules all see objects through probes/world,
//     which knows who has created each object and added each finalizer.
//  5. races/search repeats a violation twice, and makes a finding of it. In a replay, the violation stands in for a failure
//     of the test, so show and the reports treat it like a race.
//
// A new rule returns a RuleViolation with the lines that identify the mistake and the fix to suggest. Plant a mistake for it
// in fixtures/examples/suite/testdata/probes. A rule's name is stored in saved findings and digested in IDs, so it can never
// change. Release a rule only if it is right more often than wrong on repositories that it was not tuned on.
package probes
