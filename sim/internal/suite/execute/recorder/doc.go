// Package recorder carries out a suite.FaultPlan. It assigns each request, watch event and cached read to a test, chooses
// its fault, and decides when the plan needs no more of the run. A plain run has no recorder.
package recorder
