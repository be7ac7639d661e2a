package binding

import (
	"bytes"
	_ "embed"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/election"
	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// A binding imports packages of vmreplay, which the tree's go.mod does not require. The overlay
// therefore injects copies of them as directories of the tree's own module.
const (
	SimPrefix      = "github.com/vmreplay/vmreplay/sim/"
	lockstepPath   = SimPrefix + "lockstep"
	electionPath   = SimPrefix + "election"
	InjectedPrefix = "vmreplay_"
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

// directGRPC matches the line of a go.mod that makes gRPC a direct dependency.
var directGRPC = regexp.MustCompile(`(?m)^(require)?\s*google\.golang\.org/grpc v\S+\s*$`)

// LockstepFiles returns the files of lockstep that a program needs, by their paths relative to SimPrefix.
func LockstepFiles() (map[string][]byte, error) {
	entries, err := lockstep.Source.ReadDir(".")
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	for _, e := range entries {
		if source.IsTest(e.Name()) || e.Name() == "source.go" || e.Name() == "ordinary.go" {
			continue
		}
		files["lockstep/"+e.Name()], err = lockstep.Source.ReadFile(e.Name())
		if err != nil {
			return nil, err
		}
	}
	return files, nil
}

// InjectedFiles returns the files to inject for a binding, by their paths relative to SimPrefix. goMod is the content of the
// module's go.mod.
func (b *BindingFile) InjectedFiles(goMod []byte, handlers []HandlerFile) (map[string][]byte, error) {
	files, err := LockstepFiles()
	if err != nil {
		return nil, err
	}
	files["lockstep/entry.go"] = []byte(podEntry)
	files["lockstep/fakes_entry.go"] = []byte(fakesEntry)
	if directGRPC.Match(goMod) {
		files["lockstep/rpctypes.go"] = rpcTypes
	}
	if b.imports[electionPath] != "" {
		files["election/election.go"] = election.Source
	}
	for name, text := range files {
		// The constraint sets the file's language version, whatever the go line of the tree's
		// go.mod is.
		files[name] = slices.Concat([]byte("//go:build "+goruntime.OldestGo+"\n\n"), text)
	}
	return files, addHandlers(files, handlers)
}

// OtherImports returns the packages that a binding and its injected files import, apart from the injected ones.
func (b *BindingFile) OtherImports(injected map[string][]byte) []string {
	all := ImportPaths(b.Text)
	for _, text := range injected {
		all = append(all, ImportPaths(text)...)
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(path string) bool {
		return path == lockstepPath || path == electionPath || path == "C"
	})
}

// LockstepIn returns the import path of the copy of lockstep in a module.
func LockstepIn(module string) string { return injectedPath(lockstepPath, module) }

// injectedPath returns the import path of an injected package within a module.
func injectedPath(path, module string) string {
	return module + "/" + InjectedPrefix + strings.TrimPrefix(path, SimPrefix)
}

// RewriteImports makes a file import the injected copies. No line moves, so compiler messages match
// the original file.
func RewriteImports(text []byte, module string) []byte {
	for _, path := range []string{lockstepPath, electionPath} {
		for _, quote := range []string{`"`, "`"} {
			text = bytes.ReplaceAll(text, []byte(quote+path+quote), []byte(quote+injectedPath(path, module)+quote))
		}
	}
	return text
}
