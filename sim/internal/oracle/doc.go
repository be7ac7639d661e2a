// Package oracle judges a run of an operator that has no specification. Each oracle has its own file, and list.go
// lists them.
//
// Suppose that the user creates a Site with the label tier: gold, and then removes the label. The operator only ever
// adds labels to its Deployment.
//
//  1. Evaluate makes a judge for the run. fold sorts the timeline into final manifests, deletions and disturbances.
//  2. The judge makes a reference run, which creates the Site without the label, and has package state compare the ends.
//  3. The Deployments differ. A second reference run with another seed shows that the difference is no noise, and six
//     more minutes of the run show that the difference lasts.
//  4. The oracles get their turns, the most specific first. The history has no deletion, no bad spec and no
//     disturbance, so path-independent is the first to claim the difference.
//  5. The Judgement has one failed check: "Deployment shop has metadata.labels.tier: expected none, found "gold"".
//
// Had the operator reported that it declines the edit, the Judgement would hold an exemption instead.
//
// The oracles of contracts need no difference between two runs. Each describes what it finds as a Breach. Checks
// generates the other checks of a scenario, from what its runs without faults did.
//
// # Adding an oracle
//
// Declare an Oracle in a file that is named after the oracle. Add it to list.go, and add its
// keyword to story/check/oracles.go. Generated histories then include the oracle.
//
//   - suspects is the check.
//   - Describe words a difference as a Breach, which gives the finding its title, its ID and its marked line.
//   - Proposals lists the histories that only this oracle needs. Plan is for those that depend on the results of others:
//     it gets a Pass, and spawns tasks that try a history, look at the result, try a control and report the evidence.
//   - Traits declares the consequence, and what an exported test waits for.
//
// No other file may name the oracle of a contract. If another package has to treat it in a way of its own, add a
// property to Traits or to Breach.
package oracle
