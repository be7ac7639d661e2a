// Package datarace reads the text that Go's race detector prints. The detector has no other form of output.
//
// # What the detector sees
//
// With -race, the detector must see all of a suite and nothing of the simulator, whose locks would order all goroutines.
// Between enterSimulator and leaveSimulator, ThreadSanitizer ignores a goroutine's synchronization and its accesses to
// memory. The goroutines and timers that such code starts stay hidden. Each hook must enter the simulator before it changes
// shared state, and leave it around the user's code. That also keeps stalls out of the hook.
//
// The simulator then states the order that real I/O would give:
//
//   - Files, pipes, sockets, fsnotify: as in stock Go: each write happens before each later read, of any descriptor, and the
//     operations on one descriptor are ordered. A dial also precedes its accept, and a close the end of its stream.
//   - API requests: a request counts as a write 1 ms after its start, which is before the server handles it. A response or
//     watch event counts as a read.
//   - Timers: setting a timer happens before its own firing only.
//   - sync.Pool: in the user's module, Put happens before the Get of that item. Other pools keep nothing, so the garbage
//     collector cannot change the order.
//
// Without the millisecond of a request, two workers could never race, because code takes no virtual time.
//
// JSON is not cached with -race. In a search, the detector writes to a file, which testbinary/data_races.go copies to the
// journal, and package testing sees no report.
package datarace
