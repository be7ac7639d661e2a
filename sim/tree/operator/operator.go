// Package operator finds in the repository of an operator what it takes to run it: the
// program, what an installation gives it, the kinds that it defines, and an example of
// each. Nothing is run there, and nothing written.
package operator

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"go/build"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// An Operator is what was found.
type Operator struct {
	Dir string
	// Programs are the folders with a main function, the likeliest operator first.
	Programs []Program
	// Source is what the installation was made of: "config/default".
	Source string
	// Pod is what the installation gives the program.
	Pod lockstep.Pod
	// Beside are the other processes that it starts.
	Beside []Process
	// Installed are the other objects that it makes.
	Installed []Object
	// self is what could be there of the operator: see recognize.
	self []Object
	// settings are those of the repository that are not installed: see furnish.
	settings []Object
	classes  []Object // of storage, which examples may name
	// Kinds are the CustomResourceDefinitions.
	Kinds []Object
	plain []Object // what says the same of Kubernetes' own kinds, if there are no others
	shown []Object // all that the repository has
	// Samples are an example of every kind that has one.
	Samples []Sample
	// Missing says what was looked for and not found, and what to do.
	Missing []string
	Answers Answers
}

// An Object is one document of YAML.
type Object struct {
	unstructured.Unstructured
	From    string // its file
	Cluster bool   // its kind has no namespace
}

func (o *Object) namespace() string { return cmp.Or(o.GetNamespace(), "default") }

// shown is the object as a user applies it.
func (o *Object) shown() map[string]any {
	shown := Object{Unstructured: *o.DeepCopy()}
	if shown.SetNamespace(""); !o.Cluster {
		shown.SetNamespace(o.namespace())
	}
	code(&shown)
	return shown.Object
}

// A Choice is what is known of an operator before it is looked for.
type Choice struct {
	Main       string   // the folder of the program
	Deployment string   // that runs it; it may be a StatefulSet
	Args       []string // that it gets besides those of its installation
	Kinds      []string // of its examples; none for all
}

// Of gives the repository that a folder is, or of which it has a program: that of its module. The
// program is chosen then, unless another one is.
func (c *Choice) Of(folder string) string {
	p, err := build.ImportDir(folder, 0)
	if err != nil || p.Name != "main" || c.Main != "" {
		return folder
	}
	root := ModuleOf(folder)
	here, err := filepath.Abs(folder)
	if err != nil || root == "" || root == here {
		return folder
	}
	c.Main, _ = filepath.Rel(root, here) // it is above
	return root
}

// ModuleOf is the nearest folder with a go.mod, from a folder upwards, or "".
func ModuleOf(folder string) string {
	start, err := filepath.Abs(folder)
	for dir := start; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	return ""
}

// look reads a folder, or all of its repository if it is a module that defines and installs nothing: what
// belongs to it lies beside it then. Its program is chosen in that case.
func (c *Choice) look(folder string) (*tree, error) {
	t, err := look(folder)
	if err != nil || len(t.mains) == 0 || len(t.charts)+len(t.kustoms) > 0 || slices.ContainsFunc(t.objects, func(o Object) bool { return o.GetKind() == definitionKind }) {
		return t, err
	}
	file, _ := git(folder, "ls-files", "--full-name", "go.mod") // nothing where there is no repository
	module := filepath.Dir(filepath.FromSlash(strings.TrimSpace(string(file))))
	here, err := filepath.Abs(folder)
	repository := strings.TrimSuffix(here, string(filepath.Separator)+module)
	if err != nil || module == "." || ModuleOf(repository) != "" {
		return t, err
	}
	c.Main = filepath.Join(module, cmp.Or(c.Main, t.rank()[0].Dir))
	return look(repository)
}

// Find looks at a repository, or at a module of one.
func Find(dir string, c Choice) (*Operator, error) {
	t, err := c.look(dir)
	if err != nil {
		return nil, err
	}
	o := &Operator{Dir: t.dir, Programs: t.rank(), shown: t.objects}
	if c.Main != "" {
		main := filepath.Clean(c.Main)
		i := slices.IndexFunc(o.Programs, func(p Program) bool { return p.Dir == main })
		if i < 0 {
			return nil, fmt.Errorf("--main: expected a folder with a main function, found none in %s: there are %s", main, o.programs())
		}
		o.prefer(i)
	}
	if len(o.Programs) == 0 {
		found := "no main function: give the folder that has its go.mod"
		if len(t.charts) > 0 {
			found = "only a Helm chart, and no main function: only Go code can be tried"
		}
		return nil, fmt.Errorf("%s: expected the repository of an operator in Go, found %s", dir, found)
	}
	all, err := o.install(t, c)
	if err != nil {
		return nil, err
	}
	o.Pod.Env, o.Pod.Args = withUsual(o.Pod.Env, o.Pod.Namespace), append(o.Pod.Args, c.Args...)
	o.inImages(t)
	var wrong []string
	o.Kinds, wrong = t.kinds(all)
	for _, problem := range wrong {
		o.Missing = append(o.Missing, "the kind "+problem)
	}
	tested, typed := t.declared(o.Kinds)
	o.Kinds = slices.Concat(o.Kinds, tested, typed)
	if len(typed) > 0 {
		o.Missing = append(o.Missing, fmt.Sprintf("definitions of %s: their Go types stand in. Nothing checks what such objects have, and requests for them must be JSON, as for all custom kinds", kindsOf(typed)))
	}
	o.fit()
	o.settings, o.classes = t.settings(), t.classes()
	t.charted(o.Kinds, all)
	t.known = known(slices.Concat(all, t.objects))
	var bare []string
	o.Samples, bare = t.samples(o.Kinds)
	o.upgrades()
	if len(o.Kinds) == 0 {
		o.Samples, o.plain = t.marked()
	}
	o.enable(t)
	faulty := t.faulty(o.Kinds, o.Samples)
	if err := o.only(c.Kinds); err != nil {
		return nil, err
	}
	o.exampled(faulty, bare)
	if len(o.Kinds)+len(o.plain) == 0 {
		o.Missing = append(o.Missing, "CustomResourceDefinitions: `make manifests` writes them in many repositories. Of an operator without any, an example is an object with an annotation or a label that its code knows")
	}
	return o, nil
}

// exampled says which kinds lack an example: a whole one, or any.
func (o *Operator) exampled(faulty, bare []string) {
	var madeUp []string
	for _, s := range o.Samples {
		if s.MadeUp {
			madeUp = append(madeUp, s.GetKind())
		}
	}
	if len(madeUp) > 0 {
		o.Missing = append(o.Missing, fmt.Sprintf("an example of %s: the smallest objects that their schemas allow are made up; better ones go into config/samples", strings.Join(madeUp, ", ")))
	}
	o.Missing = append(o.Missing, faulty...)
	if len(bare) > 0 {
		o.Missing = append(o.Missing, fmt.Sprintf("examples of %s: put them into config/samples", strings.Join(bare, ", ")))
	}
}

// Define adds the definitions of files of other projects, and says what is new.
func (o *Operator) Define(files []string) string {
	var added []string
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			continue // who looked for it has just read it
		}
		for _, d := range documents(file, text) {
			if known := slices.ContainsFunc(o.Kinds, func(k Object) bool { return k.GetName() == d.GetName() }); !known && d.GetKind() == definitionKind {
				o.Kinds = append(o.Kinds, d)
				added = append(added, d.GetName())
			}
		}
	}
	return strings.Join(added, ", ")
}

// Declare adds definitions that were made of Go types, and says what is new.
func (o *Operator) Declare(all []map[string]any) string {
	var added []string
	for _, content := range all {
		d := Object{}
		d.Object = content
		if !slices.ContainsFunc(o.Kinds, func(k Object) bool { return k.GetName() == d.GetName() }) {
			o.Kinds = append(o.Kinds, d)
			added = append(added, d.GetName())
		}
	}
	return strings.Join(added, ", ")
}

// kindsOf are the names of the kinds that definitions make.
func kindsOf(definitions []Object) string {
	names := make([]string, 0, len(definitions))
	for _, d := range definitions {
		name, _, _ := unstructured.NestedString(d.Object, "spec", "names", "kind")
		names = append(names, name)
	}
	return strings.Join(names, ", ")
}

// prefer puts a program before the others.
func (o *Operator) prefer(i int) {
	chosen := o.Programs[i]
	o.Programs = slices.Insert(slices.Delete(o.Programs, i, i+1), 0, chosen)
}

func (o *Operator) programs() string {
	var all []string
	for _, p := range o.Programs {
		all = append(all, p.Dir)
	}
	return cmp.Or(strings.Join(all, ", "), "none")
}

// of says that an object is of the kind that a definition makes.
func of(definition, object Object) bool {
	group, _, _ := unstructured.NestedString(definition.Object, "spec", "group")
	kind, _, _ := unstructured.NestedString(definition.Object, "spec", "names", "kind")
	gvk := object.GroupVersionKind()
	return gvk.Group == group && gvk.Kind == kind
}

// A tree is all of a repository that counts here.
type tree struct {
	dir      string
	mains    map[string][]string // imports by folder
	packages map[string][]string // the same of what is no program
	managers []string            // folders with packages that make a manager
	objects  []Object
	kustoms  []string // folders with a kustomization
	charts   []string // folders of Helm's charts
	builds   string   // the texts of Dockerfiles and Makefiles
	images   []*dockerfile
	broken   []string // examples that are no YAML, and why

	gates      []string // names of features
	takesGates bool     // a program has a flag for them

	known map[string]bool // groups of kinds that the operator may read
}

var skipped = []string{".git", ".github", "node_modules", "vendor", "testdata", "third_party"}

func look(dir string) (*tree, error) {
	t := &tree{dir: dir, mains: map[string][]string{}, packages: map[string][]string{}}
	return t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		name := entry.Name()
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(skipped, name):
			return filepath.SkipDir
		case entry.Type()&fs.ModeSymlink != 0: // some link to manifests of their dependencies
			if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
				return nil //nolint:nilerr // a link to nowhere, or to a folder
			}
		case !entry.Type().IsRegular():
			return nil
		}
		rel, err := filepath.Rel(dir, path)
		if err != nil {
			return err
		}
		switch ext := filepath.Ext(name); {
		case strings.HasPrefix(name, "kustomization."):
			t.kustoms = append(t.kustoms, filepath.Dir(rel))
		case isChart(name):
			t.charts = append(t.charts, filepath.Dir(rel))
		case ext == ".go" && !strings.HasSuffix(name, "_test.go"):
			text, err := os.ReadFile(path)
			t.read(filepath.Dir(rel), text)
			return err
		case ext == ".yaml" || ext == ".yml":
			text, err := os.ReadFile(path)
			t.objects = append(t.objects, documents(rel, text)...)
			t.broken = append(t.broken, unreadable(rel, text)...)
			return err
		case ext == ".md" || ext == ".mdx":
			text, err := os.ReadFile(path)
			t.objects = append(t.objects, shownIn(rel, text)...)
			return err
		case strings.Contains(name, "Dockerfile") || name == "Makefile":
			text, err := os.ReadFile(path)
			t.builds += string(text)
			if name != "Makefile" {
				t.images = append(t.images, &dockerfile{path: rel, text: string(text)})
			}
			return err
		}
		return nil
	})
}

var between = regexp.MustCompile(`(?m)^---.*$`)

// documents are the objects in a file of the repository. What is none is left out:
// repositories are full of values, templates and settings in YAML. Texts of a ConfigMap may be
// templates of the program that reads them.
func documents(from string, text []byte) []Object {
	return slices.DeleteFunc(objects(from, text), func(o Object) bool {
		content := maps.Clone(o.Object)
		if o.GetKind() == "ConfigMap" {
			delete(content, "data")
		}
		whole, _ := json.Marshal(content) // what was read can be written
		return o.GetKind() != definitionKind && template.Match(whole)
	})
}

// template is a place that a template fills in. Expressions that controllers evaluate stay: no
// template has "${{ outputs.commit }}" or "{{args.url}}".
var template = regexp.MustCompile(`(^|[^$])\{\{-?\s*([^A-Za-z\s]|\w+([^\w.[]|$))`)

// objects are those in a text.
func objects(from string, text []byte) (all []Object) {
	if !bytes.Contains(text, []byte("apiVersion:")) {
		return nil
	}
	text = filledIn(text)
	for _, document := range between.Split(string(text), -1) {
		o := Object{From: from}
		content, err := yaml.YAMLToJSON([]byte(document))
		if err != nil || o.UnmarshalJSON(content) != nil || o.GetAPIVersion() == "" {
			continue
		}
		if base := o.GetGenerateName(); base != "" && o.GetName() == "" { // scenarios speak of objects by name
			o.SetName(strings.TrimRight(base, "-."))
			o.SetGenerateName("")
		}
		if !o.IsList() {
			all = append(all, o)
			continue
		}
		_ = o.EachListItem(func(item runtime.Object) error { // it cannot fail: this function does not
			all = append(all, Object{Unstructured: *item.(*unstructured.Unstructured), From: from})
			return nil
		})
	}
	return all
}
