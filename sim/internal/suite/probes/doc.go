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
package probes
