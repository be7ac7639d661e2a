// Package initcmd writes the files of vmreplay init: the project file, the scenarios and the workflow for CI.
// It also tries the command with which that workflow runs the suites.
package initcmd
