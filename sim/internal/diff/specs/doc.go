// Package specs runs the author's tests on both revisions of a change. Each envtest spec that reaches the change is a case to
// compare, and each new or edited test is run on the base's code to see whether it guards the change.
//
// Both revisions run the tests of the working tree, always in the simulation and in a copy of the repository.
//
// # Which tests run
//
// vmreplay diff runs the working tree's tests on the code and the data files of both revisions. It uses each suite that
// imports a changed function's package, with the build tags that its files need and with the user's variables. A spec that
// reaches the change is compared with its run on the base, even if it passes on both sides. If a changed line handles
// the error of a request, the closest spec runs again with a 500 for that request.
//
// The runs end when each changed function has shown a difference, or after about 40,000 requests and events, or a third
// of that once any difference is known. --suites PACKAGES lifts that limit. With --for, the tests get at most half the
// time.
//
// A test is edited if its body, a BeforeEach of its containers, or a helper that it uses in the package's test files
// has changed. That includes the unit tests of the operator's packages.
//
// Each such test gets an outcome. If its file does not compile with the base's code, the base runs its own version of
// that file.
//
// The first three new specs also share six rounds of the search for races, which finds only the plainest flakes.
//
// # Isolation
//
// All these tests run in the simulation and in a copy of the repository, with a DOCKER_HOST that leads nowhere. As in any
// search, their writes and those of their programs are private. diff leaves out a suite that asks for an existing cluster
// or is listed in realEnvtest. It also leaves out a folder or build tag named e2e, unless --suites names an envtest suite
// there. The copy has an empty git repository, and links to vendor and to the files that git ignores.
// Tests get the user's variables, and their failure messages appear in the summary as they are. A suite that finds
// its data files with runtime.Caller reads those of the working tree on both sides. Of a spec's clusters, only the
// first that it writes to is compared.
package specs
