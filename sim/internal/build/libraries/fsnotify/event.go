// Package fsnotify takes the place of github.com/fsnotify/fsnotify and gopkg.in/fsnotify.v1 in a build with the patched
// runtime. Those wait for the kernel, which stops virtual time. This package has their API, and compares snapshots instead.
//
// It imports only the standard library. Any change to its text compiles all importers of those libraries again.
package fsnotify

import (
	"cmp"
	"fmt"
	"strings"
)

// An Op is a set of changes to a file.
type Op uint32

// The changes to a file. Rename is reported for the old name, and Create for the new one.
const (
	Create Op = 1 << iota
	Write
	Remove
	Rename
	Chmod
)

// Has reports whether the two sets share a change.
func (op Op) Has(other Op) bool { return op&other != 0 }

func (op Op) String() string {
	var names []string
	for i, one := range []Op{Create, Remove, Write, Rename, Chmod} {
		if op.Has(one) {
			names = append(names, []string{"CREATE", "REMOVE", "WRITE", "RENAME", "CHMOD"}[i])
		}
	}
	return cmp.Or(strings.Join(names, "|"), "[no events]")
}

// An Event is a change to a watched file, or to an entry of a watched folder.
type Event struct {
	Name string
	Op   Op
}

// Has reports whether the event has one of some changes.
func (e Event) Has(op Op) bool { return e.Op.Has(op) }

func (e Event) String() string { return fmt.Sprintf("%-13s %q", e.Op, e.Name) }
