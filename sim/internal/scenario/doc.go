// Package scenario defines the scenario language and loads scenarios from YAML files. Errors give the position and the
// reason.
//
// Package syntax reads, documents and writes individual fields. Each event, check and fault is one
// file in package event, check or fault. It registers itself in that package's keyword table, which
// drives the loader, the JSON schema and vmreplay explain. To add a keyword, write such a file with
// an example, and a test.
//
// A Catalog supplies the kinds, controllers, fakes and settings that a scenario can refer to.
//
// The subfolders are:
//
//   - syntax reads YAML, and expr evaluates conditions.
//   - event, check and fault have the keywords of the timeline, of the expectations and of the schedule.
//   - oracle has the general rules that judge a run without a specification.
//   - checklint finds the checks that cannot fail, and the inputs that the simulation ignores.
//   - run holds what a run starts from and what it returns.
//   - simulator compiles a scenario, and makes one run.
package scenario
