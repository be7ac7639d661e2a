// Package conformance compares the simulation with real servers. It may import all of the simulator, and no package imports
// it. There are seven comparisons:
//   - API cases make the same client calls against a real kube-apiserver with etcd and against the
//     simulated API server. The 429, 503 and 504 that faults inject are compared with real ones too.
//   - Workload cases run against a real kube-controller-manager and against the simulated cluster.
//     They cover workloads and their dependents, namespaces, quotas and nodes. All run concurrently
//     on one real server, each in its own namespace, and must reach the same final state.
//   - Random clusters go through the real kube-scheduler and the fake one.
//   - Random operations go to a real ovsdb-server and to the fake OVN northbound database.
//   - Built-in scenarios run on real servers in real time.
//   - The envtest suites among the fixtures run under stock Go, and must have the verdicts of the
//     table realFixtures. The gate takes a sample of their tests.
//   - The requests that a suite has sent to the simulated server go to a real one.
//
// # API cases
//
// Each case records its requests and responses in a transcript. Only values that cannot be equal
// are masked: UIDs are numbered in order of appearance, timestamps become "time", and
// resourceVersions become their rank, so that their order is still compared. A difference between
// the transcripts fails the suite unless knownDifferences lists it with a reason.
//
// The table servedKinds has a row for every served kind, and its cases send each kind every verb
// and every type of patch. The flag -case '^verbs of' selects them.
//
// TestBareServer runs the cases, and some of its own, against the server of `vmreplay test` and a real
// one with envtest's admission plugins. BenchmarkEnvtestLatency measures such a real server.
//
// In TestCases and TestBareServer, the simulated server emulates the version of the real one, and
// emulationDifferences lists what the emulation cannot undo. The cases of watches need etcd 3.5.13
// or later. To compare an earlier version:
//
//	KUBEBUILDER_ASSETS=DIR go test -tags conformance ./sim/cmd/vmreplay/internal/conformance -run '^(TestCases|TestBareServer)$' -case .
//
// # Requests of suites
//
// TestSuiteRequests reads the logs of package requestlog, and starts a real server for each. The files replay_*_test.go
// send the requests one at a time, translate the values that each server issues, and answer the real server's
// webhook calls from the log. Responses, watch events and admission reviews are compared with the masks of the API
// cases. A kind of difference fails the test unless suiteDifferences lists it with a reason.
// A kind is a resource and a field, and is reported once, with a count and its first request.
//
// `make conformance-suite` compares any checkout, `make conformance` the fixture "controller", and
// `make night-conformance` all of realFixtures. The real server is that of KUBEBUILDER_ASSETS, if set. It gets the
// suite's flags, except those that make it contact other hosts or write logs, such as --oidc-issuer-url. It gets
// --emulated-version if the suite has had an earlier version. A log holds the simulated answers, so record again after
// a correction of the server. A log also holds the suite's Secrets and the files that the server's flags name.
//
// The comparison bridges these differences between the two sides:
//   - It learns each pair of UIDs, resourceVersions, tokens, and addresses and ports of Services from two answers, and
//     translates later requests. A write must give an object a new resourceVersion on both servers or on neither.
//   - It sends the simulated server's generated name with a create, and masks timestamps.
//   - The suite's webhooks are not running, so every connection of the real server goes to a local socket, which
//     answers from the log. Each caBundle gains that socket's certificate.
//   - A real server establishes CRDs, and picks up webhook configurations, policies and roles, a moment later. The
//     comparison waits after such a write, and repeats a differing read or a refused write for up to 2 seconds.
//   - If only one server accepts a write, that write is reported, and the later differences of its object are only
//     counted. For a CRD or an admission configuration, the comparison of the log ends.
//
// The comparison has these limits, and the last lines of its output count what was not compared:
//   - It takes the first 5,000 requests of each environment, unless MAX_REQUESTS says otherwise. A log ends after
//     20,000 requests, or after 256 MB before compression. It leaves out a read that repeats an earlier one with no
//     write in between.
//   - Of paths outside /api and /apis, only the status code is compared.
//   - A real server may ask for a conversion that the suite's webhook has never made. The differences of that object
//     are then only counted.
//   - The comparison of a log ends where the suite registers an aggregated API server. A run with --fakes is refused.
//   - Events are matched object by object, so the order between two objects is not compared.
//   - If a suite restarts its API server, or starts several on one etcd, all requests go to one real server with the
//     flags of the first.
//   - Requests are sent in the order of their responses. If a slow conversion webhook delays the response of a write until
//     after its watch event, that event is reported as missing on one server and as extra on the other.
//
// # Scenarios
//
// A real run uses the same programs as the simulated one. The built-in controllers and the fakes
// are clients of a real server, timeline events happen in real time, and no request waits to be
// granted. Only OVN's database stays in memory. Objects for which a scenario sets a UID or a status
// are written directly to etcd. The run is read back from etcd's history, the only source that
// orders the writes of all kinds. The verdict of every check, the sequence of phases of every
// migration, VM instance and pod, and all final objects must equal those of the simulated run.
//
// By default a small sample runs; -all-scenarios selects all. The summary counts the runs that are
// excluded:
//   - A scenario with a hold, a lag or a schedule forces an order of events, which is impossible on
//     a real server.
//   - A scenario with the fake garbage collector depends on the simulated server.
//   - A run whose outcome changes when requests, watches or the timeline are a few milliseconds
//     slower is a race, which a real server decides at random.
//   - A run that does not fit into -scenario-time is not started.
//
// A real server does not order two watches, so a real run sometimes hits a race that the reference
// run does not. It must then equal a simulated run in which one watch lags. The run is repeated,
// must equal the reference run this time, and is named in the summary.
//
// Real timers are imprecise, so a backoff may be off by 100 ms. A real run ends five seconds after
// the last write of the simulated run, since nothing changes later. If a check counts requests, it
// lasts until the end of the scenario.
//
// # Running
//
// `make conformance` builds the real servers once and runs all comparisons. Where cases repeat
// others with another field, kind, workload or seed, it takes a sample: a fifth of such API cases,
// each action on one workload of each kind, and 75 of 300 random clusters.
// `make night-conformance` passes -all-scenarios, which selects all of them, and as many scenarios
// as fit into a quarter of an hour. `make conformance SCENARIO_TIME=0` runs every scenario, for hours.
//
// Plain `go test` needs no real server. It checks that the cases are well-formed, that the
// simulated server is deterministic and passes the cases of servedKinds, and the rules that select
// and compare scenarios.
package conformance
