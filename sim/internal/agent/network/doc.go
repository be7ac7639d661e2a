// Package network is the in-memory network of a pod or a suite. File name prefixes mark what is at the other end of a connection:
//
//   - stub: SQL, Redis, gRPC, pod exec and Go handlers, answered by the scenario or by fakes
//   - suite: the suite's own sockets, which behave more like TCP
//   - webhook: the engine, which sends requests to the program's servers
package network
