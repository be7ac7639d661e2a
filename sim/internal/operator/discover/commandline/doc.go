// Package commandline reads and edits the command line of a container, and finds the one that a start script executes.
// It runs no command.
package commandline
