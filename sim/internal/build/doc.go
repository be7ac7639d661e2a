// Package build compiles the user's code for the simulation, without changing any of the user's files.
//
// One Builder serves every binary: an operator's main function or a binding (OperatorBuild), the test binary of a suite
// (SuiteTests), and a Go test that replays a scenario (Builder.Retest). Each of those only says which files it adds to the
// overlay. The builder adds the patches, runs the go command, shows the progress, and decides what happens when a patch does
// not match or does not compile. All patched binaries have the same flags and patches for the packages that they have in
// common, so Go's build cache shares those packages between test, diff and try.
//
//   - patch describes a change to other people's code, and applies it.
//   - goruntime holds the patches of Go, and libraries those of client-go, controller-runtime, Ginkgo and others.
//   - gocmd runs the go command in a checkout.
//   - cache stores binaries and the files of overlays.
//   - binding reads a binding, and provides the packages that are compiled with it.
//   - instrument makes the user's files record which of their code runs.
//   - tripwire finds out whether a run has reached the code in which two sets of the user's patches differ.
//   - buildtest has the fixtures that the tests of builds share.
package build
