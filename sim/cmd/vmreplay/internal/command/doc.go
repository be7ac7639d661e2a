// Package command implements commands, after sim/cmd/vmreplay has parsed their flags. The name of each file begins with that
// of its command.
//
// For example, Try opens a pipeline, creates the samples, searches, tests the upgrade from the last release, runs the
// project's own files, and summarizes. Package pipeline describes the stages. Reproduce uses the same pipeline with a
// strategy that a bug report guides. Code that a subfolder needs too belongs in a lower folder.
//
// The subfolders are:
//
//   - autoproject lets the commands that take scenarios work in a repository without a project file.
//   - confirm replays a finding on a real kube-apiserver.
//   - debug replays a scenario, or the finding of a suite, under Delve.
//   - diff compares two revisions of an operator.
//   - fake writes the first version of a file of fakes.
//   - initcmd and newcmd write the files of init and of new scenario.
//   - saved says what an ID, a trace or a file names, for every command that takes one.
package command
