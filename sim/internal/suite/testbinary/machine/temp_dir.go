package machine

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// tempParentHook returns the folder in which os.MkdirTemp works if its caller has named none, or "" for the usual one.
//
//go:linkname tempParentHook os.vmreplayTempParent
var tempParentHook func() string

// otherNameHook returns the digits for a temporary name whose first choice is taken, or "" for the usual ones.
//
//go:linkname otherNameHook os.vmreplayOtherName
var otherNameHook func() string

const envTempDir = "TMPDIR"

// TempDirs are the two temporary folders of a run. The suite has the user's, as under go test. The run's own folder is normally
// within that one, and the host removes it however the run ends. It takes the folders that only a framework manages, such as
// those of t.TempDir and those with envtest's keys, which follow the seed.
type TempDirs struct {
	own string
	// variable is the user's value of TMPDIR, and users what os.TempDir returns for it.
	variable, users string
}

// OpenTempDirs must precede the installation of the hooks that take os.TempDir for the run's own folder.
func OpenTempDirs(s wire.MachineSettings) *TempDirs {
	d := &TempDirs{own: os.TempDir(), variable: s.TempDir, users: cmp.Or(s.TempDir, "/tmp")}
	below, isInUsers := strings.CutPrefix(d.own, d.realUsers()+"/")
	if isInUsers && filepath.IsAbs(d.users) { // a test may expect t.TempDir to begin with os.TempDir, also behind a link
		d.own = filepath.Join(d.users, below)
		os.Setenv(envTempDir, d.own)
	}
	return d
}

// realUsers returns the absolute path of the user's folder, without links.
func (d *TempDirs) realUsers() string { return changedPath(changeCreate, d.users) }

// EnterUsers gives the suite the user's folder. It must follow the installation of all other hooks.
func (d *TempDirs) EnterUsers() {
	if d.variable == "" {
		os.Unsetenv(envTempDir)
	} else {
		os.Setenv(envTempDir, d.variable)
	}
	tempParentHook = func() string {
		if !patched.IsOfSuite() || os.TempDir() != d.users { // a test may have chosen another folder
			return ""
		}
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		if isFolderOfFramework(stacks.CachedCallers()) {
			return d.own
		}
		return ""
	}
	// A name from the seed is taken if an earlier run has left it, or if a parallel suite has the same seed. Another draw from
	// the seed would shift all later ones, so that the run would depend on the contents of the folder.
	otherNameHook = func() string {
		if !patched.IsOfSuite() {
			return ""
		}
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		return strconv.FormatUint(realNumbers.Uint64()>>32, 10)
	}
}

// isFolderOfFramework reports whether package testing, Ginkgo or envtest is the caller of os.MkdirTemp in a stack.
func isFolderOfFramework(stack []runtime.Frame) bool {
	call := slices.IndexFunc(stack, func(f runtime.Frame) bool { return f.Function == "os.MkdirTemp" })
	if call < 0 || call+1 == len(stack) {
		return false
	}
	return stacks.HasAnyPrefix(stack[call+1].Function, "testing.", "github.com/onsi/ginkgo/", "sigs.k8s.io/controller-runtime/")
}
