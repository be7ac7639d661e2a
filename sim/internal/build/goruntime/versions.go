package goruntime

import (
	"go/version"
	"strings"
)

const (
	// OldestGo is the first version of Go that has testing/synctest.
	OldestGo = "go1.25"
	// newestGo is the last version with which the patches have been tested.
	newestGo = "go1.27"
	// TestedVersions names the tested versions for a message.
	TestedVersions = OldestGo + " to " + newestGo
)

// release returns the release of a GOVERSION, such as go1.26 for "go1.26.2 X:jsonv2". It returns "" for a development version.
func release(goVersion string) string {
	first, _, _ := strings.Cut(goVersion, " ")
	return version.Lang(first)
}

// IsTooOld reports whether a GOVERSION lacks testing/synctest.
func IsTooOld(goVersion string) bool {
	return release(goVersion) != "" && version.Compare(release(goVersion), OldestGo) < 0
}

// IsTested reports whether the patches have been tested with the release of a GOVERSION.
func IsTested(goVersion string) bool {
	return release(goVersion) != "" && !IsTooOld(goVersion) && version.Compare(release(goVersion), newestGo) <= 0
}
