// Package stall is the kind of fault that holds a goroutine where it synchronizes with others. It needs no cluster. The test
// binary carries the stalls out: see package guest.
package stall
