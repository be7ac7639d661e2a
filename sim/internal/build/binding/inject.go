package binding

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/copies"
	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
)

// InjectedPrefix begins the names of what the overlay adds to a tree. A binding imports packages of vmreplay, which the
// tree's go.mod does not require, so the overlay injects copies of them as directories of the tree's own module.
const InjectedPrefix = "vmreplay_"

// rpcTypes is the extra file of package network that converts gRPC messages, using the protobuf types linked
// into the program.
//
//go:embed rpctypes.go.txt
var rpcTypes []byte

// podEntry is the extra file of package pod that starts the isolation. The linker gives the variable its value,
// so package os can call the function before any other package is initialized. The file is not part of
// pod itself, because a binary can have both that and the injected copy.
const podEntry = `package pod

import _ "unsafe"

//go:linkname initHook os.vmreplayInit
var initHook = enterPod
`

// directGRPC matches the line of a go.mod that makes gRPC a direct dependency.
var directGRPC = regexp.MustCompile(`(?m)^(require)?\s*google\.golang\.org/grpc v\S+\s*$`)

// InjectedFiles returns the files to inject for a binding, with the keys of copies.Of. goMod is the content of the
// module's go.mod.
func (b *BindingFile) InjectedFiles(goMod []byte, handlers []HandlerFile) (map[string][]byte, error) {
	imported := []string{copies.Lockstep}
	if b.imports[copies.Election] != "" {
		imported = append(imported, copies.Election)
	}
	files, err := copies.Of(imported...)
	if err != nil {
		return nil, err
	}
	files["agent/pod/linked_entry.go"] = []byte(podEntry)
	if directGRPC.Match(goMod) {
		files["agent/network/rpctypes.go"] = rpcTypes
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
	return slices.DeleteFunc(slices.Compact(all), func(path string) bool { return copies.NameOf(path) != "" || path == "C" })
}

// LockstepFolder is the folder, within a module, of the copy of lockstep. It holds the agent too, so that the builder can
// make one module of both.
const LockstepFolder = InjectedPrefix + "lockstep"

// InjectedPath returns the path, relative to a module, of an injected package or file with a name.
func InjectedPath(name string) string {
	if strings.HasPrefix(name+"/", "agent/") {
		return LockstepFolder + "/" + name
	}
	return InjectedPrefix + name
}

// ImportIn returns the import path of an injected package within a module.
func ImportIn(module, name string) string { return module + "/" + InjectedPath(name) }

// RewriteImports makes a file import the copies that are injected into a module.
func RewriteImports(text []byte, module string) []byte {
	return copies.RewriteImports(text, func(name string) string { return ImportIn(module, name) })
}
