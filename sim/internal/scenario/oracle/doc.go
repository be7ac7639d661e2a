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
// keyword to scenario/check/oracles.go. Generated histories then include the oracle.
//
//   - suspects is the check, and Premise is what a run needs for that check to be able to fail.
//   - Describe words a difference as a Breach, which gives the finding its title, its ID and its marked line.
//   - Proposals lists the histories that only this oracle needs. Plan is for those that depend on the results of others:
//     it gets a Pass, and spawns tasks that try a history, look at the result, try a control and report the evidence.
//   - Traits declares the consequence, and what an exported test waits for.
//
// No other file may name the oracle of a contract. If another package has to treat it in a way of its own, add a
// property to Traits or to Breach.
//
// # Excuses and switches
//
// Words cannot prove that a difference is intended. A condition named RestartRequired, for example, may explain why an
// edit takes no effect, or may be about something else. In the histories of try, such an excuse therefore only makes
// the finding doubtful. In the user's own scenarios the run is not compared, unless the check has strict: true.
//
// A field such as suspend: true or deletionPolicy: Retain may be a switch, by which the user pauses the operator or
// keeps a child. The name alone proves nothing, so the oracle repeats the history with the switch off, and exempts only
// the differences that are then gone. So spec.backup.suspend does not hide an ignored edit of the image. A switch with
// an unusual name is not recognized, and needs an entry under ignore.
//
// # The reference run
//
// In the reference run, an object that the timeline creates and then edits is created with its final manifest, a
// deleted object is never created, and no pod fails. Lasting changes of nodes happen in both runs.
//
// restartChangesNothing needs no reference run. It ignores what every restart changes, and what the operator would have
// done within 17 minutes anyway, which covers polling and the longest back-off.
//
// # When a run is not compared
//
// The oracles prefer a miss to a false alarm. A check passes with "not compared: REASON", or compares only a part of the
// state, if:
//
//   - the reference run fails or is unhealthy too, usually because the application does not answer;
//   - Kubernetes or the operator refuses an edit, or a StatefulSet's rollout waits for a broken pod;
//   - the object has finished its work, or is kept on purpose;
//   - the timeline writes a status that the reference run cannot repeat, or a controller is down or looping at the end.
//
// # Generated checks
//
// A sample with a cron schedule has no final state, so it gets neither same-end nor the last three checks. A run fails:
//
//   - same-end if its final state differs from that without faults;
//   - no-more-than-needed if the operator creates more objects than without faults;
//   - keeps-making-KIND if scheduled work stops, and deletions-end if a deletion does not finish;
//   - retries-back-off if a key whose reconciles keep failing is retried 20 times within 2 s;
//   - complaints-end if a status keeps reporting an existing object as missing;
//   - old-leader-stops if a replica keeps writing without its Lease;
//   - flapping-ends, loops-end or growth-ends if the state keeps alternating, writes continue, or objects keep
//     multiplying.
package oracle
