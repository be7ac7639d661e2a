// Package explore searches scenario files for faults. It adds to package faults what a command needs: the loading of the
// files and their source trees, saved findings, the baseline and the summary.
//
// For "vmreplay explore gear.yaml", a Session loads the file as a Seed, and passes one Query for it to faults.Drive. The
// search plays schedules such as "the response to the second create is lost", and the Session saves each one that fails a
// check. A Strategy may make other searches instead, as that of --vary does. Package campaign uses the same Session for
// generated scenarios, and receives the findings itself.
//
// A ScenarioTest is the engine behind package replaytest. It runs a scenario, and searches from it, with controllers that
// live in the user's test binary.
package explore
