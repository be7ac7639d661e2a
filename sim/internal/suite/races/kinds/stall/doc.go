// Package stall is the kind of fault that holds a goroutine where it synchronizes with others. It needs no cluster. The test
// binary carries the stalls out: see package testbinary.
//
// A round stalls at several conflicts at once, because that finds a bug sooner. The bug that client-go's commit 889b95a76 fixes
// took 61 rounds that way, 134 with one conflict in a round, and did not show in 200 rounds of random stalls. Three easier
// races took 1 to 3, 1 to 5, and 5 to 11 rounds. Those runs were tuned, and had one seed.
package stall
