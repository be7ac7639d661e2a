// Package fakes replaces functions of the operator with the user's Go code, in the overlay of a build.
//
// The fakes of a package are in the file vmreplay_fakes.go of its folder. A build constraint hides that file from
// the operator's own builds, and the file imports nothing of vmreplay:
//
//	//go:build vmreplay
//
//	package db
//
//	var members []string
//
//	//vmreplay:replace AddMember
//	func fakeAddMember(name string) error {
//		members = append(members, name)
//		return nil
//	}
//
// Parse reads the directives. Apply removes the constraint, renames the real AddMember to "_", and appends a new
// AddMember to the same file. No line moves, and the real body still uses the file's imports. The new function has
// package bubble turn each call into a decision point, at which the engine runs fakeAddMember with the saved members.
//
// Package command/fake writes such files.
package fakes
