// Package discover finds what it takes to run the operator of a repository: its program, the pod
// and objects that its installation creates, its CRDs, and a sample of each kind.
//
// Find reads the repository's files and its git history. It runs none of the repository's code,
// writes nothing and does not use the network. docs/reference/discovery.md describes how it chooses.
//
// Where the files allow several choices, Find makes the most likely one. Modes, FlagValues, ProposeNames
// and OtherInstallations propose others, among which package setup decides by running the operator.
//
// Some missing prerequisites are visible only when the operator runs. Package diagnose finds them
// in a trace and calls the methods of Operator and Sample that add them.
package discover
