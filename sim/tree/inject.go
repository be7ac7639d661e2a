package tree

import (
	"bytes"
	"cmp"
	_ "embed"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/election"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// A binding imports packages of vmreplay, which the tree's go.mod does not require. The overlay
// therefore injects copies of them as directories of the tree's own module.
const (
	simPrefix      = "github.com/vmreplay/vmreplay/sim/"
	lockstepPath   = simPrefix + "lockstep"
	electionPath   = simPrefix + "election"
	injectedPrefix = "vmreplay_"
)

// rpcTypes is the extra lockstep file that converts gRPC messages, using the protobuf types linked
// into the program.
//
//go:embed rpctypes.go.txt
var rpcTypes []byte

// podEntry is the extra lockstep file that starts the isolation. The linker gives the variable its value,
// so package os can call the function before any other package is initialized. The file is not part of
// lockstep itself, because a binary can have both that and the injected copy.
const podEntry = `package lockstep

import _ "unsafe"

//go:linkname initHook os.vmreplayInit
var initHook = enterPod
`

// fakesEntry is the extra lockstep file that the code from package fakes calls. It keeps these functions out of
// lockstep's own API.
const fakesEntry = `package lockstep

func CallFake(name, at string, args, results []any, fake func()) { callFake(name, at, args, results, fake) }

func AddFakeVariable(name, at string, pointer any, holdsPods bool) { addFakeVariable(name, at, pointer, holdsPods) }
`

// requiresGRPC reports whether gRPC is a direct dependency of the tree's module.
func (t *Tree) requiresGRPC() bool {
	file := cmp.Or(t.modFile(), filepath.Join(t.moduleDir(), "go.mod"))
	text, err := os.ReadFile(file)
	return err == nil && regexp.MustCompile(`(?m)^(require)?\s*google\.golang\.org/grpc v\S+\s*$`).Match(text)
}

// lockstepFiles returns the files of lockstep that a program needs, by their paths relative to simPrefix.
func lockstepFiles() (map[string][]byte, error) {
	entries, err := lockstep.Source.ReadDir(".")
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	for _, e := range entries {
		if isTest(e.Name()) || e.Name() == "source.go" || e.Name() == "ordinary.go" {
			continue
		}
		if files["lockstep/"+e.Name()], err = lockstep.Source.ReadFile(e.Name()); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// injectedFiles returns the files to inject for a binding, by their paths relative to simPrefix.
func (t *Tree) injectedFiles(b *binding) (map[string][]byte, error) {
	files, err := lockstepFiles()
	if err != nil {
		return nil, err
	}
	files["lockstep/entry.go"] = []byte(podEntry)
	files["lockstep/fakes_entry.go"] = []byte(fakesEntry)
	if t.requiresGRPC() {
		files["lockstep/rpctypes.go"] = rpcTypes
	}
	if b.imports[electionPath] != "" {
		files["election/election.go"] = election.Source
	}
	for name, text := range files {
		// The constraint sets the file's language version, whatever the go line of the tree's
		// go.mod is.
		files[name] = slices.Concat([]byte("//go:build "+oldestGo+"\n\n"), text)
	}
	return files, t.addHandlers(files)
}

// injectedPath returns the import path of an injected package within a module.
func injectedPath(path, module string) string {
	return module + "/" + injectedPrefix + strings.TrimPrefix(path, simPrefix)
}

// rewriteImports makes a file import the injected copies. No line moves, so compiler messages match
// the original file.
func rewriteImports(text []byte, module string) []byte {
	for _, path := range []string{lockstepPath, electionPath} {
		for _, quote := range []string{`"`, "`"} {
			text = bytes.ReplaceAll(text, []byte(quote+path+quote), []byte(quote+injectedPath(path, module)+quote))
		}
	}
	return text
}
