// Package campaign has the tasks that run an operator's generated scenarios: first without faults, and then with them.
//
// Take the scenario gear-created, which only creates the sample of the kind Gear.
//
//  1. FaultFree runs the scenario under three seeds.
//  2. The Learner derives checks from those runs, such as "the end state has one Deployment and one Service".
//  3. Histories runs variations without faults, such as "edit spec.size, then restart", and the oracles judge each.
//  4. The Searcher injects faults into the scenario, and looks for a schedule that fails the learned checks. It does the
//     same for the novel histories, which have reached new code.
//
// Every failure goes through Stages.Report to package triage, and CoverageTotal adds up what all runs have exercised.
// The Clock applies --for. In a sharded search, the Division says which searches this process makes.
//
// Package pipeline connects the types and spawns these tasks.
package campaign
