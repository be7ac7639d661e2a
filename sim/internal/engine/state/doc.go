// Package state says what the cluster holds at a moment of a run, how two such moments differ, and whether an object
// is ready. It imports only the engine, so that checks, oracles and discovery can all give the same answers.
//
// Suppose that the user scales a Database from three members to two, and a reference run creates it with two.
//
//  1. A Ledger reads each trace, and remembers who wrote each revision of each object. A Snapshot is the Ledger at
//     one step.
//  2. A Comparison pairs the objects of two snapshots by name, or else by Role, which is the name without its
//     generated parts. It keeps the differences in what the operator wrote.
//  3. The table in masks.go hides what differs between any two correct runs, such as the Service's clusterIP. The
//     rules in evidence.go do so where one field alone cannot decide. provenance.go overrules both by who wrote a
//     value: an address in the Database's spec is compared, and the replicas under an autoscaler are not.
//  4. One Difference remains: "ConfigMap db-2 exists, but should not". Comparison.Masked lists what was hidden.
//
// Three other views of an object use the same table, each under its own Purpose. FinalState is what a run with
// faults must still reach, FieldsByIndex shows where two runs part, and Fingerprint recognizes an earlier state.
//
// words.go is the vocabulary of phases and conditions. ReadinessOf and ProblemOf apply it to one object, and
// Snapshot.Healthy to the whole cluster.
//
// Some facts take the whole trace and not one moment: an Election follows a Lease, and FirstRetryBurst and StillFailing
// follow the keys of work queues.
//
// # Readiness
//
// Readiness comes from the conditions Ready or Available, a boolean ready, a phase, replica counts or similar
// conditions, in that order.
//
// # What is left out
//
// Comparisons leave out what may differ between two correct runs:
//
//   - What others decide, such as an autoscaler's replicas, a clusterIP, a pod's node, or which pod leads.
//   - Generated text, such as times, UIDs, hashes, certificates and name suffixes, and the order of lists.
//   - Bookkeeping in labels and annotations, such as config-hash: 9f86d081 or last-applied. A value that the user wrote
//     into the spec is always compared.
//   - The past in a status, such as messages, counters and fields that begin with "last". A condition counts only if it is worse
//     than in the reference run.
//   - Immutable fields, such as a workload's selector, unless the API server would accept the particular update.
//   - Objects that are kept on purpose: volumes, snapshots, backups, namespaces, finished Jobs and pods, old revisions,
//     and objects that are created on a schedule.
//   - Shared objects: those that the operator creates when it starts and, after a deletion, those that neither belong
//     to the deleted object nor mention its name.
//   - Heartbeats and records, such as Leases and Events.
//
// Many operators deliberately never revert an edit of a child, or read a Secret only once. Such a difference counts
// only with more evidence, such as a restart that corrects it.
//
// The check same-end compares a run that has faults with the runs that have none, and only in the fields on which those
// runs agree. It leaves out generated text, allocated values and records of the past too. It also ignores objects that
// are being deleted, empty values, annotations, and everything in a condition except the type and status. It expects no
// child of a deleted object, and does not judge a run in which a fault has reordered the user's actions.
package state
