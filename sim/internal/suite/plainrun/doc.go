// Package plainrun shows the tests of a vmreplay test that has not searched.
//
// A plain run records no steps, because that would slow it down. It leaves only its settings and verdicts in the cache, under
// the trace that its summary prints. A timeline comes from a repetition that records the chosen tests.
package plainrun
