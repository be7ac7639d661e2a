package main

// The exit codes that the manual documents.
const (
	exitOK           = 0
	exitFailed       = 1
	exitBadInput     = 2
	exitInconclusive = 3
)
