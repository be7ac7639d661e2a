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
//   - binding reads a binding, and says where the packages that are compiled with it go.
//   - copies provides the source of those packages, and of the ones that a suite gets.
//   - instrument makes the user's files record which of their code runs.
//   - tripwire finds out whether a run has reached the code in which two sets of the user's patches differ.
//   - buildtest has the fixtures that the tests of builds share.
//
// # How the builder applies patches
//
//   - A patch that does not compile. After a failed build, the builder finds the first patched package that does not
//     compile, and compiles that package with fewer patches. It blames a patch only if the package compiles without it.
//     vmreplay test cannot repeat go test, so it first builds the suites once for each set of versions, and caches which
//     patches compile. If a required patch of Go is at fault, the builder starts again with a supported toolchain.
//   - Modules. The go command refuses to overlay the module cache. A patched module therefore appears below
//     $GOCACHE/vmreplay-modules, or in vmreplay's cache if GOCACHE is inside a module. The files exist only in the overlay,
//     but the folders are real, because the go command starts vet in them. The overlay adds a replace directive to go.work,
//     or else to the go.mod or -modfile in use. A vendored or local module is overlaid where it is.
//   - Caches. The builder keeps the place of each edit by the hash of the edit and of the file, so it parses only files that
//     have changed. It keeps the folders of downloaded libraries by the contents of go.mod and go.sum. Only the go command
//     decides whether a suite's binary is up to date.
//   - Sharing. Operators and suites get the same patches in the packages that both import, so test, diff and try compile
//     those packages once. Ordinary tests get them too, so a patch must have no effect while its hooks are nil. They lack
//     only testbinary, replaced packages and the patches of their own module.
//   - fsnotify waits in the kernel, so libraries/fsnotify replaces the whole package. It has the same API, and compares
//     snapshots of the watched files. Package filewatch makes it scan when all goroutines are blocked and package os has counted a
//     change. In a binding that does not call lockstep.Main, and outside a run, it polls every 100 ms.
//   - checkout runs scenarios against the operator in a source tree, with the user's patch sets.
//   - project reads and writes vmreplay.yaml.
package build
