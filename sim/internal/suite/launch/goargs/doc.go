// Package goargs reads the arguments of go test as the go command does, and rejects those that cannot work in the simulation.
package goargs
