// Package copies provides the packages of vmreplay that are compiled into users' binaries. No go.mod has to require
// them, because the builder adds their source to the user's module or to the standard library.
//
// A copy has a name such as agent/bubble or testbinary/wire, which begins with the last element of one of the folders below.
package copies

import (
	"bytes"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/vmreplay/vmreplay/sim/election"
	"github.com/vmreplay/vmreplay/sim/internal"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// The import paths of the folders whose packages can be copied. internal.Source embeds the internal ones.
const (
	Lockstep   = "github.com/vmreplay/vmreplay/sim/lockstep"
	Election   = "github.com/vmreplay/vmreplay/sim/election"
	Agent      = "github.com/vmreplay/vmreplay/sim/internal/agent"
	TestBinary = "github.com/vmreplay/vmreplay/sim/internal/suite/testbinary"
	apiFault   = "github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
)

var folders = []string{Lockstep, Election, Agent, TestBinary, apiFault}

// Standard is the folder of the standard library in which a test suite gets its copies.
const Standard = "vmreplay"

// InStandardLibrary returns the import path of a copy in a test suite.
func InStandardLibrary(name string) string { return Standard + "/" + name }

// NameOf returns the name of a package's copy, or "" if the package cannot be copied. The innermost of the folders decides.
func NameOf(importPath string) string {
	innermost := ""
	for _, folder := range folders {
		if strings.HasPrefix(importPath+"/", folder+"/") && len(folder) > len(innermost) {
			innermost = folder
		}
	}
	if innermost == "" {
		return ""
	}
	return path.Base(innermost) + strings.TrimPrefix(importPath, innermost)
}

// ownImport matches the quoted import path of a package of vmreplay.
var ownImport = regexp.MustCompile("[\"`]" + regexp.QuoteMeta(path.Dir(Lockstep)) + "/[\\w/]+[\"`]")

func unquote(quoted []byte) string { return string(quoted[1 : len(quoted)-1]) }

// Of returns the source files of some packages and of the packages of vmreplay that they import. The keys are the names of
// the copies, followed by those of the files. The files still need RewriteImports.
func Of(importPaths ...string) (map[string][]byte, error) {
	all := map[string][]byte{}
	isCopied := map[string]bool{}
	for queue := append([]string(nil), importPaths...); len(queue) > 0; queue = queue[1:] {
		if isCopied[queue[0]] {
			continue
		}
		isCopied[queue[0]] = true
		files, err := filesOf(queue[0])
		if err != nil {
			return nil, err
		}
		for name, text := range files {
			all[NameOf(queue[0])+"/"+name] = text
			for _, quoted := range ownImport.FindAll(text, -1) {
				queue = append(queue, unquote(quoted))
			}
		}
	}
	return all, nil
}

// filesOf returns the source files of one package, without its tests.
func filesOf(importPath string) (map[string][]byte, error) {
	switch importPath {
	case Lockstep:
		return map[string][]byte{"lockstep.go": lockstep.Source}, nil
	case Election:
		return map[string][]byte{"election.go": election.Source}, nil
	}
	dir := strings.TrimPrefix(importPath, path.Dir(Agent)+"/")
	paths, _ := fs.Glob(internal.Source, dir+"/*.go") // an import path is a valid pattern
	if NameOf(importPath) == "" || len(paths) == 0 {
		return nil, fmt.Errorf("expected a package below one of %v, found %s: remove the import, or add its folder to the packages copies and internal", folders, importPath)
	}
	files := map[string][]byte{}
	for _, name := range paths {
		if source.IsTest(name) {
			continue
		}
		text, err := internal.Source.ReadFile(name)
		if err != nil {
			return nil, err
		}
		files[path.Base(name)] = text
	}
	return files, nil
}

// RewriteImports makes a file import the copies. pathOf returns the import path of a copy with a name. No line moves, so
// compiler messages match the original file.
func RewriteImports(text []byte, pathOf func(name string) string) []byte {
	return ownImport.ReplaceAllFunc(text, func(quoted []byte) []byte {
		original := unquote(quoted)
		name := NameOf(original)
		if name == "" {
			return quoted
		}
		return bytes.Replace(quoted, []byte(original), []byte(pathOf(name)), 1)
	})
}

// ForStandardLibrary is like Of, with files that import each other as packages of the standard library.
func ForStandardLibrary(importPaths ...string) (map[string][]byte, error) {
	files, err := Of(importPaths...)
	for name, text := range files {
		files[name] = RewriteImports(text, InStandardLibrary)
	}
	return files, err
}
