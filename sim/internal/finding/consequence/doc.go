// Package consequence ranks a failure by what it does to the users of the operator, and finds out how long the failure
// lasts. It decides from the typed observations of the failing run, and reads no message.
//
// Suppose that another client deletes a child which the operator does not watch, and that a restart brings the child
// back. If the child is a PodDisruptionBudget, the failure is Minor, because any later reconcile repairs it. If the
// child is the Service in front of the pods, the failure is an Outage until then.
//
// HealingOf finds out whether the state heals by itself, only when the operator restarts, or never. It repeats the failing
// run several times and continues each beyond its end (see run.Aftermath). That is expensive, so it is meant for confirmed
// findings.
//
// # Minor failures
//
// A harmless leftover has the rank minor. A leftover is harmless if it is deleted with its owner, runs nothing and
// exposes nothing outside the cluster, like a Service of the type ClusterIP.
//
// A failure is also minor in the following cases:
//
//   - Another client has to corrupt the data of a child.
//   - Two rare events have to coincide, such as a crash and a lagging replica of the API server.
//   - The sample has never worked in the simulation.
//   - The effect ends soon after the fault or the restart, without help.
//   - A shared child differs only in its owner.
//   - Only annotations differ, other than those of a pod template.
//   - After a fault, the status only lacks a condition that is not about readiness.
//
// An outage that lasts is lowered only to drift, unless it needs corrupted data.
//
// The failure of a check that the user wrote is never minor.
//
// If two mistakes affect the same run, the run counts for only one of them. Fixing that mistake can therefore raise the
// rank of the other. With --fail-on regression, an upgrade hazard counts only above minor.
package consequence
