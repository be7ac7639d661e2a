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

// A binding imports packages of this module, which its tree does not require. While the tree is
// built, it is lent copies of them: folders of its own module.
const (
	lender       = "github.com/vmreplay/vmreplay/sim/"
	lockstepPath = lender + "lockstep"
	electionPath = lender + "election"
	lentPrefix   = "vmreplay_"
)

// rpcTypes find the messages of gRPC by the types that a program has.
//
//go:embed rpctypes.go.txt
var rpcTypes []byte

// callsRPC says whether a module itself uses gRPC, and not only what it requires.
func (t *Tree) callsRPC() bool {
	file := cmp.Or(t.ModFile, filepath.Join(t.moduleDir(), "go.mod"))
	text, err := os.ReadFile(file)
	return err == nil && regexp.MustCompile(`(?m)^(require)?\s*google\.golang\.org/grpc v\S+\s*$`).Match(text)
}

// lent are the files that the tree gets for a binding, by their paths below the lender.
func (t *Tree) lent(b *binding) (map[string][]byte, error) {
	entries, err := lockstep.Source.ReadDir(".")
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	for _, e := range entries {
		if isTest(e.Name()) || e.Name() == "source.go" {
			continue
		}
		if files["lockstep/"+e.Name()], err = lockstep.Source.ReadFile(e.Name()); err != nil {
			return nil, err
		}
	}
	if t.callsRPC() {
		files["lockstep/rpctypes.go"] = rpcTypes
	}
	if b.imports[electionPath] != "" {
		files["election/election.go"] = election.Source
	}
	for name, text := range files {
		// The line lifts the file to the language that it is written in, whichever
		// version the tree's go.mod names.
		files[name] = slices.Concat([]byte("//go:build "+oldestGo+"\n\n"), text)
	}
	return files, nil
}

// lentPath is where a module imports a package from that it is lent.
func lentPath(path, module string) string {
	return module + "/" + lentPrefix + strings.TrimPrefix(path, lender)
}

// inModule is a file that imports the copies in a module. No line moves, so the compiler's messages
// fit the file as it was given.
func inModule(text []byte, module string) []byte {
	for _, path := range []string{lockstepPath, electionPath} {
		for _, quote := range []string{`"`, "`"} {
			text = bytes.ReplaceAll(text, []byte(quote+path+quote), []byte(quote+lentPath(path, module)+quote))
		}
	}
	return text
}
