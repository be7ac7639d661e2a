package project

import (
	"maps"
	"os"
	"path/filepath"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// A document is a file that is being read. Its paths are relative to dir.
type document struct {
	*syntax.Reader
	dir   string
	trees syntax.Names
}

func (d *document) file(f *File) syntax.Mapping {
	return syntax.Mapping{What: "the project", Fields: slices.Concat(d.Header(story.APIVersion, Kind), syntax.Fields{
		syntax.List(d.Reader, "trees", "the source trees that controllers come from; a scenario's controller names one", &f.Trees, d.tree),
		d.paths("crds", "files and folders with CustomResourceDefinitions, whose kinds the cluster of each scenario has; without any, those in the usual places of the only tree, or of that of --tree", &f.CRDs),
		d.paths("scenarios", "the files and folders that commands take where none are named", &f.Scenarios),
		d.Name("findings", "the folder of saved findings, which run and try replay; it may be missing or empty", &f.Findings, func(n syntax.Name) { f.Findings = within(d.dir, n.Text) }),
		d.Settings(&f.Settings),
	}, story.AroundFields(d.Reader, &f.Around))}
}

func (d *document) tree(t *Tree) syntax.Mapping {
	t.Tree.Dir, t.Tree.Package = d.dir, "."
	return syntax.Mapping{What: "the tree", At: &t.Pos, Fields: syntax.Fields{
		d.Name("name", "how scenarios call it", &t.Name, func(n syntax.Name) { d.Declare(&d.trees, n) }).Needed(),
		d.path("dir", "its folder; without it, that of this file", &t.Tree.Dir),
		d.Name("package", "the folder in it with the controller's package, or with the main function: ./cmd", &t.Tree.Package, func(n syntax.Name) { d.Later(func() { d.there(n, t.Tree.Dir) }) }),
		d.path("binding", "the test file that builds the controller; vmreplay bind writes one to start from", &t.Binding),
		syntax.Optional(&t.Main, d.main),
		d.Name("patches", "a pattern of patch files, applied in the order of their names", &t.Patches, func(n syntax.Name) { t.Patches = within(d.dir, n.Text) }),
		d.Text("modfile", "a file of the tree to use in place of its go.mod", &t.Tree.ModFile),
		d.lines("buildFlags", "flags for go test -c", "-tags=integration", &t.Tree.Flags),
		d.lines("as", "SET=VARIANT: the tree with this set of patches does what that variant of a built-in controller does, and its scenarios are judged so", "all=both", &t.As),
		d.Word("plays", "the built-in controller or the stand-in in whose place it runs, for compare and --real", "controller or stand-in", &t.Plays, d.parts()),
		d.paths("objects", "files and folders with the objects that it needs where it plays that part", &t.Objects),
		d.True("isolate", "make each run in a process of its own", &t.Isolate),
		d.True("plainGo", "build with the Go that is installed, as it is: runs may then differ from time to time", &t.PlainGo),
	}, Rules: []syntax.Rule{syntax.ExactlyOne("how the controller is started", "binding", "main"), syntax.Also(func(*syntax.Found) {
		if len(t.Objects) > 0 && t.Plays == "" {
			d.Errorf(t.Pos, "objects are for the part that a tree plays: expected plays beside them, found none")
		}
	})}}
}

// parts are what a tree can play.
func (d *document) parts() []string {
	all := slices.Concat(slices.Sorted(maps.Keys(d.Catalog.Controllers)), d.Catalog.StandIns)
	return slices.DeleteFunc(all, func(part string) bool { return part == story.TypeTree })
}

// main is a program that runs as it is.
func (d *document) main(pod *lockstep.Pod) syntax.Field {
	return d.Mapping("main", "run the package's own main function, with what its Deployment gives it", syntax.Mapping{What: "main", Fields: syntax.Fields{
		d.Text("command", "how its container calls it, by which some programs choose what they do: /bin/web-hooks", &pod.Command),
		d.lines("args", "its arguments", "--leader-elect", &pod.Args),
		d.TextsByName("env", "its environment", &pod.Env),
		d.Text("namespace", "that of its pod; without it, default", &pod.Namespace),
		d.Text("serviceAccount", "that of its pod; without it, default", &pod.ServiceAccount),
		d.TextsByName("files", "mounted files, by their paths in the container; a path that ends with / is an empty folder", &pod.Files),
		d.TextsByName("image", "what its image has of the repository, by the paths in the container: where that is, as seen from the package's folder", &pod.Image),
		d.Text("workingDir", "where relative paths begin, if something of the above is there; without it, /", &pod.WorkingDir),
		d.lines("certificates", "the folders in which it looks for tls.crt, tls.key and ca.crt", "/certs", &pod.Certificates),
		d.TextsByName("secrets", "the folders in which it finds what it writes itself into Secrets, by the names of those", &pod.Secrets),
		d.TextsByName("services", "the addresses at which others reach it, and its own ports behind them: {hooks.system.svc:443: \"9443\"}", &pod.Services),
	}})
}

// within is a path of a folder, as seen from the current one.
func within(dir, path string) string {
	if path = filepath.FromSlash(path); path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

// there is a path of a folder that leads to something.
func (d *document) there(n syntax.Name, dir string) string {
	path := within(dir, n.Text)
	if _, err := os.Stat(path); n.Text != "" && err != nil {
		d.Errorf(n.Pos, "there is nothing at %s", path)
	}
	return path
}

func (d *document) path(name, about string, to *string) syntax.Field {
	return d.Name(name, about, to, func(n syntax.Name) { *to = d.there(n, d.dir) })
}

func (d *document) paths(name, about string, to *[]string) syntax.Field {
	return d.Names(name, about, "path", to, func(all []syntax.Name) {
		*to = nil
		for _, n := range all {
			*to = append(*to, d.there(n, d.dir))
		}
	})
}

// lines is a field with texts in their order, which may be there twice.
func (d *document) lines(name, about, example string, to *[]string) syntax.Field {
	f := d.Texts(name, about, name, to)
	f.Type = "a list, like [" + example + "]"
	f.Read = func(n *yaml.Node) {
		d.ReadList(n, name, func(item *yaml.Node) { *to = append(*to, d.ReadText(item, name).Text) })
	}
	return f
}
