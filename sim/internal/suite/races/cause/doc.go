// Package cause turns a classified failure into a Race, with its trigger and its ID. It names the first damage, such as a duplicate
// object or an undone write, or else the culprit that package classify has singled out, such as a stale read or a loop over a map.
package cause
