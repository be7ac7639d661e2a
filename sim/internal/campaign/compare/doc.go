// Package compare finds out what a change does, by searching the working tree and a base revision in the same way.
//
// Suppose that a change drops a label from a Service, and fixes a race. Each history runs on both revisions, so the
// label appears as a difference in behaviour. The search of the base finds the race, and that finding's scenario passes
// on the working tree, so the race is listed as fixed. A finding that both revisions have is only counted.
package compare
