// Package version is the kind of fault that makes the resource version gain a digit between two writes of a test.
//
// A real counter does so wherever the earlier tests have left it just below a power of ten. Code that compares versions as
// text then takes "1000" for older than "999". The simulation skips the versions in between: see package recorder.
package version
