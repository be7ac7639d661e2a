package build

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/copies"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
)

// A missingFile is a Go file that sets the variable self.MissingCapabilities, which each run reports. A binary has the
// file only if it lacks a capability.
type missingFile struct {
	path string
	// header is the start of the file, which brings the variable into scope.
	header string
	// variable is the name of the variable in that scope.
	variable string
}

// missingInCopy returns the file for a binary whose copy of package self is in dir.
func missingInCopy(dir string) missingFile {
	return missingFile{path: filepath.Join(dir, "vmreplay_missing.go"), header: "package self\n", variable: "MissingCapabilities"}
}

// linkingHeader also compiles with a release of lockstep that lacks the variable.
const linkingHeader = `package %s

import _ "unsafe"

//go:linkname missingCapabilities ` + copies.Lockstep + `.missingCapabilities
var missingCapabilities []string
`

// missingInTest returns the file for the tests of a package that import lockstep from vmreplay's own module.
func missingInTest(own *gocmd.ListedPackage) missingFile {
	return missingFile{path: filepath.Join(own.Dir, "vmreplay_missing_test.go"), header: fmt.Sprintf(linkingHeader, own.Name), variable: "missingCapabilities"}
}

// record adds the file to an overlay, if some of the lacking patches add a capability.
func (m missingFile) record(files *overlay, lacking []*patch.Patch) {
	var names []string
	for _, p := range lacking {
		if p.Necessity == patch.AddsCapability && !slices.Contains(names, string(p.Capability)) {
			names = append(names, string(p.Capability))
		}
	}
	if len(names) == 0 {
		return
	}
	text := fmt.Appendf(nil, "%s\nfunc init() { %s = %#v }\n", m.header, m.variable, names)
	files.put(m.path, text, filepath.Base(m.path))
}
