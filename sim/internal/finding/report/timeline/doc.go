// Package timeline prints the trace of a run as text, one event per line. The aligned columns are easy to diff and serve as
// golden files. The package depends on traces and on package report's text helpers, but not on how a run is executed.
package timeline
