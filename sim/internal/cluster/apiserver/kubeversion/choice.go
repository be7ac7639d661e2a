package kubeversion

import (
	"cmp"
	"fmt"
)

// A VersionSource says where a version comes from.
type VersionSource string

// The values of VersionSource, in the order of their precedence. The zero value means that nothing names a version.
const (
	FromSavedRace       VersionSource = "savedRace"
	FromFlag            VersionSource = "flag"
	FromProjectFile     VersionSource = "projectFile"
	FromEmulatedVersion VersionSource = "emulatedVersion"
	FromDownload        VersionSource = "download"
	FromAssets          VersionSource = "assets"
	FromVariable        VersionSource = "variable"
	FromModule          VersionSource = "module"
)

var sourcePhrases = map[VersionSource]string{
	FromSavedRace:       "the saved race",
	FromFlag:            "--kubernetes",
	FromProjectFile:     "vmreplay.yaml",
	FromEmulatedVersion: "the suite's --emulated-version",
	FromDownload:        "DownloadBinaryAssetsVersion",
	FromAssets:          "the folder of envtest's binaries",
	FromVariable:        envVersion,
	FromModule:          "k8s.io/api in go.mod",
}

// A VersionChoice is a version with the reason for it. The zero value is the newest version, for lack of a source.
type VersionChoice struct {
	Version Version       `json:"version"`
	Source  VersionSource `json:"source,omitempty"`
	// Wanted is the version that the source names, such as "1.31", if that version cannot be emulated.
	Wanted string `json:"wanted,omitempty"`
	// IgnoredVariable is the value of ENVTEST_K8S_VERSION, if that variable would have decided but names no version.
	IgnoredVariable string `json:"ignoredVariable,omitempty"`
}

// Explicit returns the user's choice, given the values of --kubernetes and of the key in vmreplay.yaml. If both are empty,
// the choice has no source.
func Explicit(flag, key string) (VersionChoice, error) {
	switch {
	case flag != "":
		return parseChoice(flag, FromFlag)
	case key != "":
		return parseChoice(key, FromProjectFile)
	}
	return VersionChoice{}, nil
}

func parseChoice(text string, source VersionSource) (VersionChoice, error) {
	version, err := Parse(text)
	if err != nil {
		return VersionChoice{}, fmt.Errorf("%s: %w", sourcePhrases[source], err)
	}
	return VersionChoice{Version: version, Source: source}, nil
}

// HasSource reports whether anything has named a version.
func (c VersionChoice) HasSource() bool { return c.Source != "" }

// Asked returns the version that the source names, whether or not it can be emulated.
func (c VersionChoice) Asked() string { return cmp.Or(c.Wanted, c.Version.String()) }

// AskedMinor returns the minor version of Asked.
func (c VersionChoice) AskedMinor() int {
	if minor, found := minorIn(exactVersion, c.Wanted); found {
		return minor
	}
	return c.Version.Minor()
}

// String describes the choice for a summary: "Kubernetes 1.34 (from ENVTEST_K8S_VERSION)".
func (c VersionChoice) String() string {
	if c.IgnoredVariable == "" {
		return c.describeSource()
	}
	return fmt.Sprintf("%s; %s is ignored: expected a version such as %s, found %q", c.describeSource(), envVersion, Version{}, c.IgnoredVariable)
}

func (c VersionChoice) describeSource() string {
	switch {
	case !c.HasSource():
		return fmt.Sprintf("Kubernetes %s (the default)", c.Version)
	case c.Wanted != "":
		return fmt.Sprintf("Kubernetes %s (the nearest to %s from %s: vmreplay emulates %s)", c.Version, c.Wanted, sourcePhrases[c.Source], Range())
	}
	return fmt.Sprintf("Kubernetes %s (from %s)", c.Version, sourcePhrases[c.Source])
}
