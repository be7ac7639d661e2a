// Package tasktest has no code. Its tests drive each task of a search through the loop, with scripted runs.
//
// The tasks belong to several folders above this one. One test binary holds their tests, because linking a binary takes
// longer than running all of them.
package tasktest
