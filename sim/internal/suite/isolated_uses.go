package suite

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// An IsolatedUse is the start of a program, or a change of a file, that may have had another outcome in the plain run. Only
// that run could tell, and it changes the user's files, so no search makes it.
type IsolatedUse struct {
	// Test is the zero value for what runs outside the tests.
	Test wire.Test
	At   time.Duration
	wire.Remark
}

// concerns reports whether the use is that of a test, of a test around it, or of the set-up before it.
func (u *IsolatedUse) concerns(test *TestRun) bool {
	isOfSetUp := u.Test == wire.Test{} || u.Test.Kind == wire.SuiteNode
	return test.IsWithin(u.Test.Name) || isOfSetUp && u.At <= test.End
}

// IsolationDoubt says why a test that has failed without faults may pass in the plain run, and what to do. It returns "" if the
// test has used nothing that isolation changes.
func (r *SuiteResult) IsolationDoubt(test *TestRun) string {
	const remedy = "; if the test passes without --for and --budget, leave it out of the search with a filter such as -skip"
	for _, use := range r.IsolatedUses {
		switch {
		case !use.concerns(test):
		case use.Kind == wire.StartedProgram:
			return "a search gives " + use.Subject + " private copies of your files, and none of your Unix sockets or processes" + remedy
		default:
			return "a search changes " + use.Subject + " among private copies, whose hard links, owners and mounts differ from yours" + remedy
		}
	}
	return ""
}
