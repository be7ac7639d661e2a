// Package protocol defines what the programs of a run and its Engine say to each other. A program's message is an
// Arrival, and the engine answers with a Turn of Actions. A Letter goes the other way, to a program's own server. All of them
// hold only plain data, so package ipc can send them over a pipe.
package protocol
