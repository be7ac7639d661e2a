// Package command has no code. Each of its subfolders implements one command, after sim/cmd/vmreplay has parsed the flags.
//
// For example, package try opens a pipeline, runs the strategy Rounds on it, and returns the summary. Package reproduce
// does the same with the strategy Guided. Code that two commands need belongs in a lower folder.
package command
