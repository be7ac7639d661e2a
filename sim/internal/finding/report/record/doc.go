// Package record converts the trace of a run into the data that a timeline draws: lanes, steps, reconcile attempts, back-off
// delays and causal links. It depends on traces, checks and expressions, but not on how a run is executed or a record is
// drawn.
//
// A record is plain data that encodes directly to JSON. All times are virtual, in microseconds
// since the start of the run.
package record
