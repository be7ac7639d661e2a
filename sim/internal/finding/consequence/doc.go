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
package consequence
