package discover

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/testfiles"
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
		if got := linkerFlags(&repository{dir: dir, code: goCode{dir: dir}, buildScripts: c.builds}, "cmd", c.image); !slices.Equal(got, c.want) {
			t.Errorf("%s with %s: want %q, got %q", c.builds, c.image, c.want, got)
		}
	}
}

// A program gets the variables that its Dockerfile links, as far as no command computes them.
func TestLinkerFlagsOfADockerfile(t *testing.T) {
	const build = "RUN go build -ldflags '-X a/b.Other=1' ./other && \\\n go build -ldflags=\"-s -X 'a/b.Version=${V}' -X main.edition=$E -X a/b.Date=$(date)\" ./cmd\n"
	for _, c := range []struct{ dockerfile, makefile, want string }{
		{"ARG OS V=dev E=\"free\"\n" + build, "", "-X=a/b.Version=dev -X=gears.example/cmd.edition=free"},
		{"ARG V=\"a b\"\nFROM golang\nARG V\n" + build, "", "'-X=a/b.Version=a b'"},
		{"ENV V=${W:-1}\n" + build, "", "-X=a/b.Version=1"},
		{"ARG V\n" + build, "", ""},
		{"ARG V=dev\n" + build, "N ?= 2\nTAG = v$(N)\nimage:\n\tdocker build -f x/Dockerfile --build-arg V=3 .\n\tdocker build \\\n --build-arg V=${TAG} .\n", "-X=a/b.Version=v2"},
		{"ARG V=dev\n" + build, "TAG = $(shell git describe)\nimage:\n\tdocker build --build-arg V=$(TAG) .\n", "-X=a/b.Version=dev"},
		{"ARG F\nRUN go build -ldflags \"$F\" ./cmd\n", "F = -X a/b.C=$(shell date)\nF += -X 'a/b.D=1'\nimage:\n\tdocker build --build-arg F=\"$(F)\" .\n", "-X=a/b.D=1"},
	} {
		o, err := Find(testfiles.New(t, map[string]string{"go.mod": "module gears.example\n", "cmd/main.go": mainFile, "Dockerfile": c.dockerfile, "Makefile": c.makefile}), Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.TrimPrefix(strings.Join(o.BuildFlags("cmd"), " "), "-ldflags=-s -w "); got != c.want {
			t.Errorf("%s%s: want %q, got %q", c.dockerfile, c.makefile, c.want, got)
		}
	}
}
