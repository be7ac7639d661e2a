// Package cause turns a classified failure into a Race, with its trigger and its ID. Further runs then look for the culprit, which
// is the thing to change: a stale read, a loop over a map, or an object that an earlier test has left.
package cause
