package project

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A document is a project file that is being read. Its paths are relative to dir.
type document struct {
	*syntax.Reader
	dir   string
	move  Relocation
	trees syntax.Names
}

func (d *document) file(f *File) syntax.Mapping {
	return syntax.Mapping{What: "the project", Fields: slices.Concat(d.Header(scenario.APIVersion, Kind), syntax.Fields{
		syntax.List(d.Reader, "trees", "the source trees from which controllers are built; a controller in a scenario selects one by name", &f.Trees, d.tree),
		d.neighbours(&f.Real),
		d.paths("crds", "files and folders with the CRDs that every scenario installs; by default, the CRDs in the usual folders (such as config/crd) of the only tree, or of the tree that --tree selects", &f.CRDs),
		d.paths("scenarios", "the scenario files and folders that commands use if none are given on the command line", &f.Scenarios),
		d.Name("findings", "the folder of saved findings, which run and try replay; it may be missing or empty", &f.Findings, func(n syntax.Name) { f.Findings = resolve(d.dir, n.Text) }),
		d.packages("realEnvtest", "the packages whose suites vmreplay test runs on real envtest instead of the simulation, as folders such as ./test/upgrade or ./api/...", &f.RealEnvtest),
		d.packages("simulate", "the packages without envtest that vmreplay test simulates too, as folders such as ./pkg/queue or ./pkg/...; their tests then have no network", &f.Simulate),
		d.kubernetes(&f.Kubernetes),
		d.Settings(&f.Settings),
		operator.AnswersField(d.Reader, d.move.Path(d.dir), &f.Answers),
	}, scenario.AroundFields(d.Reader, &f.Around))}
}

func (d *document) tree(t *Tree) syntax.Mapping {
	t.Tree.Dir, t.Tree.Package = d.move.Path(d.dir), "."
	return syntax.Mapping{What: "the tree", At: &t.Pos, Fields: syntax.Fields{
		d.Name("name", "the name by which scenarios and --tree refer to the tree", &t.Name, func(n syntax.Name) { d.Declare(&d.trees, n) }).Needed(),
		d.path("dir", "the root folder of the tree; by default, the folder of this file", &t.Tree.Dir),
		d.Name("package", "the folder of the controller's package or main package, relative to dir, such as ./cmd", &t.Tree.Package, func(n syntax.Name) { d.Later(func() { d.existingPath(n, t.Tree.Dir) }) }),
		d.path("binding", "the Go test file that constructs the controller; vmreplay bind generates a starting point", &t.Binding),
		syntax.Optional(&t.Main, d.main),
		d.Name("patches", "a glob pattern for patch files, which are applied in name order", &t.Patches, func(n syntax.Name) { t.Patches = d.move.Path(resolve(d.dir, n.Text)) }),
		d.Text("modfile", "a file in the tree to use instead of its go.mod", &t.Tree.ModFile),
		d.lines("buildFlags", "flags for go test -c", "-tags=integration", &t.Tree.Flags),
		d.lines("as", "SET=VARIANT pairs: with this patch set, the tree is expected to give the verdicts of that variant of a built-in controller", "all=both", &t.As),
		d.Word("plays", "the built-in controller or fake that the tree's program replaces, for compare and --real", "controller or fake", &t.Plays, d.replaceable()),
		d.paths("objects", "files and folders with the objects that the program needs when it replaces that controller or fake", &t.Objects),
		d.True("isolate", "start a new process for every run", &t.Isolate),
		d.True("plainGo", "build with the installed Go instead of the patched runtime; runs may then be nondeterministic", &t.PlainGo),
	}, Rules: []syntax.Rule{syntax.ExactlyOne("how the controller is started", "binding", "main"), syntax.Also(func(*syntax.Found) {
		if len(t.Objects) > 0 && t.Plays == "" {
			d.Errorf(t.Pos, "objects applies only to a tree that replaces a controller or fake: add plays, or remove objects")
		}
	})}}
}

// neighbours declares the checkouts of the neighbours. Their folders are checked when they are needed, so that a command
// with --real none works without them.
func (d *document) neighbours(to *map[string]string) syntax.Field {
	var fields syntax.Fields
	for _, name := range operator.NeighbourNames() {
		fields = append(fields, d.Name(name, "the folder of a checkout of "+operator.NeighbourProfile(name).Product, new(string), func(n syntax.Name) {
			*to = operator.WithEntry(*to, name, d.move.Path(resolve(d.dir, n.Text)))
		}))
	}
	return d.Mapping("real", "the checkouts whose programs replace their fakes and models in every scenario, as with --real NAME=DIR", syntax.Mapping{What: "real", Fields: fields})
}

// replaceable returns the built-in controller types and the simulated cluster components that a
// program from a source tree can replace.
func (d *document) replaceable() []string {
	all := slices.Concat(slices.Sorted(maps.Keys(d.Catalog.Controllers)), d.Catalog.Fakes)
	return slices.DeleteFunc(all, func(part string) bool { return part == scenario.TypeTree })
}

// main declares the field that runs a program's unmodified main function.
func (d *document) main(pod *agent.Pod) syntax.Field {
	return d.Mapping("main", "run the package's own main function, with the arguments, environment and files of its Deployment", syntax.Mapping{What: "main", Fields: syntax.Fields{
		d.Text("command", "the program's name in os.Args[0], such as /bin/web-hooks; some programs choose their role by it", &pod.Command),
		d.lines("args", "the command-line arguments", "--leader-elect", &pod.Args),
		d.TextsByName("env", "the environment variables", &pod.Env),
		d.Text("namespace", "the namespace of the pod; by default, \"default\"", &pod.Namespace),
		d.Text("serviceAccount", "the service account of the pod; by default, \"default\"", &pod.ServiceAccount),
		d.TextsByName("files", "the contents of mounted files, by path in the container; a path that ends with / is an empty folder", &pod.Files),
		d.TextsByName("image", "files and folders that the image copies from the repository: maps a path in the container to a path relative to the package's folder", &pod.Image),
		d.Text("workingDir", "the working directory in the container, used for relative paths to files and image; by default, /", &pod.WorkingDir),
		d.lines("certificates", "the folders in which the program expects tls.crt, tls.key, ca.crt and ca.key", "/certs", &pod.Certificates),
		d.lines("certificateFiles", "the paths at which the certificate (.crt) or its key (.key) is mounted alone, so that it hides no other file", "/app/ca.crt", &pod.CertificateFiles),
		d.TextsByName("secrets", "Secrets that the program creates and also mounts: maps the name of a Secret to its mount path", &pod.Secrets),
		d.TextsByName("services", "maps the addresses of the program's Services to its own ports, such as {hooks.system.svc:443: \"9443\"}", &pod.Services),
	}})
}

// resolve joins dir and a slash-separated path, unless the path is empty or absolute.
func resolve(dir, path string) string {
	if path = filepath.FromSlash(path); path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

// existingPath resolves a path against dir, and reports an error if it does not exist.
func (d *document) existingPath(n syntax.Name, dir string) string {
	path := d.move.Path(resolve(dir, n.Text))
	if _, err := os.Stat(path); n.Text != "" && err != nil {
		d.Errorf(n.Pos, "the path %s does not exist", path)
	}
	return path
}

func (d *document) path(name, about string, to *string) syntax.Field {
	return d.Name(name, about, to, func(n syntax.Name) { *to = d.existingPath(n, d.dir) })
}

func (d *document) paths(name, about string, to *[]string) syntax.Field {
	return d.Names(name, about, "path", to, func(all []syntax.Name) {
		*to = nil
		for _, n := range all {
			*to = append(*to, d.existingPath(n, d.dir))
		}
	})
}

// packages is like paths, and lets a path end in "/..." as the go command does.
func (d *document) packages(name, about string, to *[]string) syntax.Field {
	return d.Names(name, about, "package", to, func(all []syntax.Name) {
		*to = nil
		for _, n := range all {
			folder := strings.TrimSuffix(n.Text, "/...")
			*to = append(*to, d.existingPath(syntax.Name{Text: folder, Pos: n.Pos}, d.dir)+n.Text[len(folder):])
		}
	})
}

// kubernetes declares the version of suites. It reads the value as written, because YAML takes 1.40 for the number 1.4.
func (d *document) kubernetes(to *string) syntax.Field {
	const name = "kubernetes"
	f := d.Text(name, "the Kubernetes version that the API servers of envtest suites emulate; by default, the version that each suite asks envtest for; scenarios always run on the newest", to)
	f.Type = "a version from " + kubeversion.Range()
	f.Schema = func() syntax.Schema { return syntax.Schema{"type": []string{"string", "number"}} }
	f.Read = func(n *yaml.Node) {
		value := cmp.Or(n.Alias, n)
		version, err := kubeversion.Parse(value.Value)
		switch {
		case value.Kind != yaml.ScalarNode:
			d.Errorf(d.Pos(n), "%s: expected %s, found %s", name, f.Type, syntax.Describe(value))
		case err != nil:
			d.Errorf(d.Pos(n), "%s: %v", name, err)
		default:
			*to = version.String()
		}
	}
	return f
}

// lines declares a field with an ordered list of strings, which may contain duplicates.
func (d *document) lines(name, about, example string, to *[]string) syntax.Field {
	f := d.Texts(name, about, name, to)
	f.Type = "a list, like [" + example + "]"
	f.Read = func(n *yaml.Node) {
		d.ReadList(n, name, func(item *yaml.Node) { *to = append(*to, d.ReadText(item, name).Text) })
	}
	return f
}
