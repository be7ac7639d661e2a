// Package cmdline helps the user to type a command line: the help, shell completion, and the errors about arguments and flags.
package cmdline
