// Package packages decides how each package of a go test command runs: in the simulation, as an ordinary test, or on real
// envtest. It also finds the suites and saved findings that the command's build tags leave out.
package packages
