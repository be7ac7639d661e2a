// Package stages fakes components that only change an object after a delay. It runs files in KWOK's Stage format, which
// specify the objects to select, the delay, and the change. Existing KWOK stages work unchanged, except that template
// functions that cannot be deterministic are rejected.
//
// Unlike in KWOK, a pending stage is cancelled if its object changes so that no stage matches, and
// impersonation has no effect.
//
// Stages use the run's clock and seed, and the time zone UTC. The rejected functions read the environment, use the
// network or generate keys.
package stages
