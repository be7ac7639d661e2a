package coverage

import (
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// UnparsedFiles are Go files that vmreplay cannot parse, with the paths of a Measurement. A newer Go may compile such a file.
// The file then runs without instrumentation, and nothing is known about its functions, so no verdict may depend on it.
type UnparsedFiles []goparse.FileError

// add lists the file of an error of goparse under a path, unless that path is listed.
func (u *UnparsedFiles) add(path string, err error) {
	if found, isUnparsed := errors.AsType[*goparse.FileError](err); isUnparsed && !u.Has(path) {
		file := *found
		file.File = path
		*u = append(*u, file)
	}
}

// Has reports whether a path is listed.
func (u UnparsedFiles) Has(path string) bool {
	return slices.ContainsFunc(u, func(f goparse.FileError) bool { return f.File == path })
}

// Clause names the files for a headline. The list must not be empty.
func (u UnparsedFiles) Clause() string { return u.describe(u[0].File) }

// Problem is Clause with the first error and the remedy.
func (u UnparsedFiles) Problem() string { return u.describe(u[0].Error()) }

func (u UnparsedFiles) describe(first string) string {
	if len(u) == 1 {
		return "vmreplay cannot parse " + first
	}
	return fmt.Sprintf("vmreplay cannot parse %d files, such as %s", len(u), first)
}

// Places returns the first error of each file.
func (u UnparsedFiles) Places() (all []string) {
	for _, f := range u {
		all = append(all, f.Brief())
	}
	return all
}
