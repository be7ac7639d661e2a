// Package expr evaluates conditions, which are CEL expressions over the objects of a cluster. Each kind has a function that
// gets an object by key, and a plural function that lists all objects:
//
//	widget("default/blue").status.phase == "Scheduling"
//	pod("default/target") != null
//	pod("default/target").?spec.?nodeName.orValue("") == "node-b"
//	pods().exists(p, p.metadata.name.startsWith("web-"))
//
// An expression is compiled once and evaluated after every write to a kind that it reads, so
// evaluation fetches objects lazily. A ProgramTracker also keeps what a loop has found for each object, so that a write costs
// one round of the loop and not one for every object.
//
// The caller supplies kinds and objects.
package expr
