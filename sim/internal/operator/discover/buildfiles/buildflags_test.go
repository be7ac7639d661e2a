package buildfiles

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A build line names its package by folder, file or import path. The name of the output does not
// count.
func TestBuildLines(t *testing.T) {
	for line, want := range map[string]bool{
		"\tgo build -o bin/all ./gears": true, "\tgo build gears/main.go": true,
		"\tIMG=$(shell ko build gears.example/x/gears)": true,
		"\tgo build \\\n\t\t-o all \\\n\t\t./gears":     true, "\tgo build -o /dev/null ./gears": false,
		"\tgo build -o gears ./cmd/other":        false,
		"\tko build gears.example/x/gears/tools": false,
	} {
		if got := buildLines(line, "gears", "gears.example/x") != nil; got != want {
			t.Errorf("%s: want %v, got %v", line, want, got)
		}
	}
}

// A program is built with the repository's build tags.
func TestBuildTags(t *testing.T) {
	for text, want := range map[string][]string{
		"\tgo build -tags all,more ./gears":                    {"-tags=all,more"},
		"KIND ?= all\nrun:\n\tgo build -tags=$(KIND) ./gears":  {"-tags=all"},
		"ARG KIND=\"all\"\nRUN go build -tags ${KIND} ./gears": {"-tags=all"},
		"\tgo build -tags $(UNKNOWN) ./gears":                  nil,
		"\tV=$(git describe --tags --dirty) go build ./gears":  nil,
		"\tgo build ./gears":                                   nil,
		"\tgo build -tags all ./others\n\tgo build ./gears":    nil,
	} {
		if got := buildTags(text, buildLines(text, "gears", "")); !slices.Equal(got, want) {
			t.Errorf("%s: want %v, got %v", text, want, got)
		}
	}
}

// The version of the installed image is linked into the variables that the repository's build sets.
func TestVersionFlags(t *testing.T) {
	for _, c := range []struct {
		builds, image string
		want          []string
	}{
		{"PKG ?= gears.example/x/version\n\tgo build -ldflags \"-X $(PKG).buildVersion=$(VERSION) -X $(PKG).buildDate=$(DATE)\" .", "gears:1.2.0", []string{"-ldflags=-s -w -X=gears.example/x/version.buildVersion=1.2.0"}},
		{"RUN go build -ldflags=\"-X 'main.version=${V}' -X 'gears.example/x/about.Version=${V}'\"", "r.example:5000/gears:v1.2.0-rc.1@sha256:0", []string{"-ldflags=-s -w -X=gears.example/cmd.version=v1.2.0-rc.1 -X=gears.example/x/about.Version=v1.2.0-rc.1"}},
		{"\tgo build -ldflags \"-X gears.example/x.version=$(VERSION)\"", "gears:latest", nil},
		{"\tgo build -ldflags \"-X $(UNKNOWN).version=$(VERSION)\"", "gears:1.2.0", nil},
		{"\tgo build .", "gears:1.2.0", nil},
	} {
		dir := t.TempDir()
		testfiles.Write(t, filepath.Join(dir, "go.mod"), "module gears.example\n")
		if got := (&BuildFiles{Dir: dir, text: c.builds}).LinkerFlags("cmd", c.image); !slices.Equal(got, c.want) {
			t.Errorf("%s with %s: want %q, got %q", c.builds, c.image, c.want, got)
		}
	}
}
