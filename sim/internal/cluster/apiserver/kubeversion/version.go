// Package kubeversion names the versions of Kubernetes that a suite's API server can emulate, and chooses one of them.
// Package emulation applies the choice.
package kubeversion

import (
	"fmt"
	"regexp"
	"strconv"
)

const (
	// newestMinor is the minor version of the Kubernetes code in vmreplay.
	newestMinor = 37
	// oldestMinor follows from Kubernetes' rule that a release can emulate the three before it.
	oldestMinor = newestMinor - 3
)

// A Version is a minor version of Kubernetes that can be emulated. The zero value is the newest.
type Version struct{ age int }

// Nearest returns the version that is closest to Kubernetes 1.minor.
func Nearest(minor int) Version {
	return Version{age: newestMinor - min(max(minor, oldestMinor), newestMinor)}
}

// Range describes the versions that can be emulated: "1.34 to 1.37".
func Range() string { return fmt.Sprintf("1.%d to 1.%d", oldestMinor, newestMinor) }

var exactVersion = regexp.MustCompile(`^v?1\.([1-9]\d)(?:\.(?:\d+|x))?$`)

// Parse reads a version such as 1.34, v1.34.2 or 1.34.x, and refuses one that cannot be emulated. The patch number
// has no effect.
func Parse(text string) (Version, error) {
	minor, found := minorIn(exactVersion, text)
	if !found || Nearest(minor).Minor() != minor {
		return Version{}, fmt.Errorf("expected a Kubernetes version from %s, found %q: choose the nearest, or test that version on real envtest", Range(), text)
	}
	return Nearest(minor), nil
}

// minorIn returns the number that the first group of a pattern matches.
func minorIn(pattern *regexp.Regexp, text string) (minor int, found bool) {
	match := pattern.FindStringSubmatch(text)
	if match == nil {
		return 0, false
	}
	minor, err := strconv.Atoi(match[1])
	return minor, err == nil
}

// Minor returns 34 for Kubernetes 1.34.
func (v Version) Minor() int { return newestMinor - v.age }

// IsNewest reports whether the version needs no emulation.
func (v Version) IsNewest() bool { return v.age == 0 }

// Equal lets go-cmp compare the structs that hold a Version.
func (v Version) Equal(other Version) bool { return v == other }

func (v Version) String() string { return "1." + strconv.Itoa(v.Minor()) }

// MarshalText implements encoding.TextMarshaler.
func (v Version) MarshalText() ([]byte, error) { return []byte(v.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler with Parse.
func (v *Version) UnmarshalText(text []byte) (err error) {
	*v, err = Parse(string(text))
	return err
}
