// Package workload generates scenarios from an operator's samples: what a user does with an object,
// and when. It also renders the fixture and the CRD file that those scenarios load.
//
// docs/reference/discovery.md lists the scenarios.
package workload
