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
//
// # Budget
//
// With --budget N, try runs for each kind:
//
//   - up to 5 × N histories without faults, and, until those are spent, the additional histories of the contracts and
//     the inputs;
//   - N schedules of faults for each named scenario;
//   - up to 30 schedules for each of N / 5 histories that reached new code, and for as many worlds.
//
// The search of each scenario begins with a sweep over at most 96 places in the source that write. The sweep fails each
// write once, and crashes the operator after it once. It also delays the events of each watched kind once. With a
// budget below 30, it gets at most half of the schedules.
//
// After an outage of the API server, the operator gets up to two more minutes to converge, because its informers back
// off. A search also delays the user's actions, but keeps the actions on one object in order. If the timing of an edit
// decides the end state, as with an operator that accepts the edit only during creation, try does not blame the delay
// for a different end state.
package campaign
