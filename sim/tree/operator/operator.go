// Package operator finds in the repository of an operator what it takes to run it: the
// program, what an installation gives it, the kinds that it defines, and an example of
// each. Nothing is run there, and nothing written.
package operator

import (
	"cmp"
	"fmt"
	"go/build"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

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
	repo  *tree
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
	o := &Operator{Dir: t.dir, Programs: t.rank(), repo: t, shown: t.objects}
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
	o.Pod.Env, o.Pod.Args = withUsual(o.Pod.Env, o.Pod.Namespace), withUserArgs(o.Pod.Args, c.Args)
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
	o.Missing = withoutDuplicates(o.Missing)
	return o, nil
}

// withoutDuplicates keeps the first of equal messages: several kustomizations can share a base.
func withoutDuplicates(messages []string) (kept []string) {
	for _, message := range messages {
		if !slices.Contains(kept, message) {
			kept = append(kept, message)
		}
	}
	return kept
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
		text, err := readText(file)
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
	dir          string
	projectNames []string            // the names of its folder and its module
	mains        map[string][]string // imports by folder
	packages     map[string][]string // the same of what is no program
	managers     []string            // folders with packages that make a manager
	objects      []Object
	kustoms      []string // folders with a kustomization
	charts       []string // folders of Helm's charts
	builds       string   // the texts of Dockerfiles and Makefiles
	images       []*dockerfile
	broken       []string // examples that are no YAML, and why

	gates      []string // names of features
	takesGates bool     // a program has a flag for them

	known map[string]bool // groups of kinds that the operator may read
}

// generatedHeader matches the first line of the files that vmreplay itself writes into a repository.
var generatedHeader = regexp.MustCompile(`^(#|//) Generated by vmreplay`)

// look reads the files of a repository.
func look(dir string) (*tree, error) {
	t := &tree{dir: dir, mains: map[string][]string{}, packages: map[string][]string{}}
	absolute, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	t.projectNames = []string{filepath.Base(absolute), path.Base(majorVersion.ReplaceAllString(t.module(), ""))}
	return t, walkFiles(dir, t.add)
}

// majorVersion matches the version suffix of a module path.
var majorVersion = regexp.MustCompile(`/v\d+$`)

// walkFiles calls visit with the relative path of each file below dir, except in skippedFolders. It
// follows symbolic links to files, because some repositories link to manifests of dependencies.
func walkFiles(dir string, visit func(file string) error) error {
	return fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fmt.Errorf("%s: %w", dir, err)
		case entry.IsDir() && slices.Contains(skippedFolders, entry.Name()):
			return fs.SkipDir
		case entry.Type()&fs.ModeSymlink != 0:
			if info, err := os.Stat(filepath.Join(dir, name)); err != nil || !info.Mode().IsRegular() {
				return nil //nolint:nilerr // a broken link, or a link to a folder
			}
		case !entry.Type().IsRegular():
			return nil
		}
		return visit(filepath.FromSlash(name))
	})
}

// add records what one file contributes.
func (t *tree) add(file string) error {
	var record func(text []byte)
	switch folder, name := filepath.Dir(file), filepath.Base(file); {
	case name == "Kustomization" || strings.HasPrefix(name, "kustomization.y"):
		t.kustoms = append(t.kustoms, folder)
	case isChart(name):
		t.charts = append(t.charts, folder)
	case isGoSource(name):
		record = func(text []byte) { t.read(folder, text) }
	case isManifest(name):
		record = func(text []byte) {
			t.objects = append(t.objects, documents(file, text)...)
			if !t.locate(file).isSamples() {
				return
			}
			if problem := syntaxProblem(file, text); problem != "" {
				t.broken = append(t.broken, problem)
			}
		}
	case isMarkdown(name):
		record = func(text []byte) { t.objects = append(t.objects, shownIn(file, text)...) }
	case name == "Makefile":
		record = func(text []byte) { t.builds += string(text) + "\n" }
	case strings.Contains(name, "Dockerfile"):
		record = func(text []byte) {
			t.builds += string(text) + "\n"
			t.images = append(t.images, &dockerfile{path: file, text: string(text)})
		}
	}
	if record == nil {
		return nil
	}
	text, err := readText(filepath.Join(t.dir, file))
	if err == nil && !generatedHeader.Match(text) {
		record(text)
	}
	return err
}

// isGoSource reports whether a file holds Go code that is not a test.
func isGoSource(file string) bool {
	return filepath.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go")
}
