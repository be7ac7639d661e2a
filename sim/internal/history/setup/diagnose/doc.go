// Package diagnose reads the trace and the logs of a run to find out how far the operator got with a
// sample and what it lacked. Supply and AddStubs add what was lacking, for the next run.
package diagnose
