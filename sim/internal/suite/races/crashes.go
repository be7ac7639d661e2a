package races

import "github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"

// forIdentity returns a failure as the ID of a race without stalls digests it. Released IDs of crashes have no place.
func forIdentity(f *wire.FailedAssertion) *wire.FailedAssertion {
	if f.IsCrash {
		return &wire.FailedAssertion{}
	}
	return f
}

// failsInSavedFile reports whether a failure is in the file of a saved one. A saved crash may have no place.
func failsInSavedFile(f, saved *wire.FailedAssertion) bool {
	mayBeSavedCrash := f.IsCrash && saved.Place.File == ""
	return f.Place.File == saved.Place.File || mayBeSavedCrash
}
