package tree

import (
	"archive/zip"
	"io"
	"maps"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/testfiles"
)

// serveModules returns a module proxy in which every version of every module has the given files.
func serveModules(files map[string]string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		module, file, _ := strings.Cut(r.URL.Path[1:], "/@v/")
		switch version := strings.TrimSuffix(file, path.Ext(file)); path.Ext(file) {
		case ".info":
			io.WriteString(w, `{"Version": "`+version+`"}`)
		case ".mod":
			io.WriteString(w, "module "+module+"\n")
		case ".zip":
			archive := zip.NewWriter(w)
			defer archive.Close()
			for name, text := range files {
				f, _ := archive.Create(module + "@" + version + "/" + name)
				io.WriteString(f, text)
			}
		default:
			http.NotFound(w, r)
		}
	}
}

// Two edits of one package apply, however the tree selects the module, and the tree stays as it is.
func TestEditsInEveryLayout(t *testing.T) {
	const (
		module = "lib.example/deep"
		work   = "go 1.22\nuse .\n"
		mod    = tinyMod + "require " + module + " v1.0.0\n"
		all    = "replace " + module + " => " + module + " v1.1.0\n"
		one    = "replace " + module + " v1.0.0 => " + module + " v1.1.0\n"
		first  = aliasRoot + "/" + module + "@v1.0.0"
		second = aliasRoot + "/" + module + "@v1.1.0"
	)
	useProxy(t, serveModules(map[string]string{"a.go": "package deep\n", "b.go": "package deep\n"}))
	edits := []dependencyEdit{
		{module: module, file: "a.go", insertions: []insertion{{after: "deep\n", text: `import _ "cmp"`}}, added: "package deep\n"},
		{module: module, file: "b.go", insertions: []insertion{{after: "deep\n", text: `import _ "io"`}}},
	}
	for name, c := range map[string]struct{ mod, work, vendor, goflags, flags, want string }{
		"module":                      {want: first},
		"replaced":                    {mod: all, want: second},
		"version replaced":            {mod: one, want: second},
		"workspace":                   {work: work, want: first},
		"replaced in a member":        {mod: one, work: work, want: second},
		"replaced in go.work":         {work: work + all, want: second},
		"version replaced in go.work": {work: work + one, want: second},
		"vendor":                      {vendor: "mod", want: "/vendor/" + module},
		"vendor of a workspace":       {work: work, vendor: "work", want: "/vendor/" + module},
		"modfile in GOFLAGS":          {goflags: "-modfile=alt.mod", want: second},
		"modfile in flags":            {flags: "-modfile alt.mod", want: second},
	} {
		t.Run(name, func(t *testing.T) {
			dir := testfiles.New(t, map[string]string{"go.mod": mod + c.mod, "alt.mod": mod + all, "p.go": "package p\n\nimport _ \"" + module + "\"\n"})
			goOutput(t, dir, "mod", "tidy")
			goOutput(t, dir, "mod", "tidy", "-modfile=alt.mod")
			if c.work != "" {
				testfiles.Write(t, filepath.Join(dir, "go.work"), c.work)
				goOutput(t, dir, "list", module) // this completes go.work.sum
			}
			if c.vendor != "" {
				goOutput(t, dir, c.vendor, "vendor")
			}
			t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" "+c.goflags)
			before := state(t, dir)
			got, err := listEdited(&Tree{Dir: dir, Package: ".", Flags: strings.Fields(c.flags)}, t.TempDir(), edits)
			if want := c.want + " [a.go b.go vmreplay_a.go] [cmp io]\n"; err != nil || !strings.HasSuffix(string(got), want) {
				t.Errorf("got %q and %v, want %q", got, err, want)
			}
			if !maps.Equal(before, state(t, dir)) {
				t.Error("the tree has changed")
			}
		})
	}
}

// listEdited returns the directory, files and imports that the go command sees for the package of some edits.
func listEdited(tree *Tree, cacheDir string, edits []dependencyEdit) ([]byte, error) {
	if err := tree.check(); err != nil {
		return nil, err
	}
	stored, err := openCache(cacheDir)
	if err != nil {
		return nil, err
	}
	b, replace := &builder{tree: tree, cache: stored, env: tree.goEnv, runtimeFiles: map[string][]byte{}, edits: edits}, map[string]string{}
	if err := b.editDependencies(replace); err != nil {
		return nil, err
	}
	overlay, err := b.overlay(replace)
	if err != nil {
		return nil, err
	}
	args := append([]string{"list", "-overlay=" + overlay, "-f", "{{.Dir}} {{.GoFiles}} {{.Imports}}"}, tree.buildFlags()...)
	return tree.run(append(args, edits[0].packagePath())...)
}
