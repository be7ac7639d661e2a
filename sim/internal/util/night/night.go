// Package night tells a test whether the nightly tests are to run. A nightly test begins like this:
//
//	if !night.Enabled() {
//		t.Skip("nightly: REASON")
//	}
package night

import "os"

// Enabled reports whether the variable VMREPLAY_NIGHT is set, as make night-go sets it.
func Enabled() bool { return os.Getenv("VMREPLAY_NIGHT") != "" }
