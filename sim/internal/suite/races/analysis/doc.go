// Package analysis makes the runs of a search. A SuiteRunner starts and bounds each run. A FailureAnalysis holds one failure while
// it is shrunk, classified and explained: it remembers the runs so far, and offers the control runs that several kinds of
// fault need.
package analysis
