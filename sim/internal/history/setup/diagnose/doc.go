// Package diagnose reads the trace and the logs of a run to find out how far the operator got with a
// sample, what it read and what it lacked. Supply and AddStubs add what was lacking, for the next run.
//
// A run holds its reads in several places: requests and calls are steps of the trace, the process reports its variables,
// files, programs and cached objects, and the source declares the flags. ReadsOf puts them together, as values of one
// type. Preparation supplies what a read lacked, a question names the read that blocks a sample, and package coverage
// tells how much code lies behind a read.
package diagnose
