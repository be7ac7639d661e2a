// Package behaviour compares what two revisions of an operator do with the same input: the objects that result, the calls
// and requests that they send, their requeues and crashes, and the time that they take.
//
// A recording divides a run into phases, at the user's actions. A pair holds the recordings of both revisions, and lists their
// differences. Compare keeps those that every attempt shows.
//
// # What counts as a difference
//
// A case is compared only if all its faults take effect on both revisions. Reads appear only beside another difference,
// or as a needed permission.
//
// Objects are compared before each action at which the operator is idle, before a deletion, and at the end. The rows of
// a pack's database are objects. Timestamps, UIDs, resource versions, allocated addresses, generated names and
// positions in Go files never count, and neither does what the project lists under ignore. The values of Secrets and
// other credentials are hidden.
//
// A difference must show with three seeds. Most differences must also show with other latencies, because one more read
// can change who wins a race.
//
// A fault names a request by its number. If a change adds an equal request before that one, the fault therefore hits
// another place in the code. The number of runs for confirming and shrinking is limited, and the headline says if some
// differences were not examined.
package behaviour
