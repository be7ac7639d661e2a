package operator

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// An installation is what one folder or file of a project installs.
type installation struct {
	source   string
	objects  []Object
	workload *workload // that runs the program
	lacks    []string  // what could not be made, and what to do
}

// install finds what the project's own installation makes, and takes the program's pod out
// of it. A kustomization is taken for its place, other ways for the program that they run.
// A container that calls another program of the repository tells better than names which one it is.
func (o *Operator) install(t *tree, c Choice) ([]Object, error) {
	p := t.namesOf(&o.Programs[0])
	p.deployment = c.Deployment
	best, problems := t.kustomize(p)
	o.Missing = append(o.Missing, problems.usual...)
	if best == nil || best.workload.fit <= 0 {
		charts, lacks := t.rendered(p)
		own, shown := t.manifests(p)
		best = best.or(append(own, charts...), c.Deployment).or(shown, c.Deployment)
		if best == nil && c.Deployment != "" {
			return nil, fmt.Errorf("--deployment: expected one that the repository installs, found %q: there are %s", c.Deployment, p.others())
		}
		if best == nil {
			o.Missing = append(slices.Concat(o.Missing, problems.other, lacks), fmt.Sprintf("a Deployment that runs %s: it runs without arguments", o.Programs[0].Dir))
			return nil, nil
		}
	}
	if i := o.started(best.workload.container); i > 0 && c.Main == "" {
		o.prefer(i)
	}
	o.Missing = slices.Concat(o.Missing, best.lacks, best.workload.lacks())
	o.Source, o.Pod = best.source, best.workload.pod(best.objects)
	for i := range o.Programs {
		p := &o.Programs[i]
		p.Flags = append(p.Flags, t.stamps(p.Dir, best.workload.container.Image)...)
	}
	for _, other := range best.objects {
		if slices.Contains([]string{definitionKind, "Deployment", best.workload.object.GetKind()}, other.GetKind()) {
			continue
		}
		o.Installed = append(o.Installed, other)
	}
	o.self = best.workload.self()
	o.Beside = o.beside(best.workload, best.objects)
	return best.objects, nil
}

// started is which program a container calls by its name, or -1.
func (o *Operator) started(c *corev1.Container) int {
	command := program(c.Command)
	return slices.IndexFunc(o.Programs, func(p Program) bool {
		return len(command) > 0 && filepath.Base(p.Dir) == path.Base(command[0]) && p.likes >= 0
	})
}

// fit leaves out of the installation what the server refuses.
func (o *Operator) fit() {
	o.Installed = slices.DeleteFunc(o.Installed, func(object Object) bool {
		err := unfit(object)
		for _, kind := range o.Kinds {
			if of(kind, object) {
				err = refused(kind, object)
			}
		}
		if err != nil {
			o.Missing = append(o.Missing, fmt.Sprintf("%s %s of the installation, which the server refuses: %v", object.GetKind(), object.GetName(), err))
		}
		return err != nil
	})
}

// or is the installation, if it runs the program, or else the one of several that most likely does.
func (i *installation) or(others []*installation, deployment string) *installation {
	if i != nil && i.workload.fit > 0 {
		return i
	}
	for _, other := range others {
		if fit := other.workload.fit; (fit > 0 || deployment != "") && (i == nil || fit > i.workload.fit) {
			i = other
		}
	}
	return i
}

// manifests are those for kubectl apply, each with what else is installed from its folder.
// Those of examples, and those that only a script fills in, are for projects that have no others.
func (t *tree) manifests(p *names) (own, examples []*installation) {
	byFile := map[string][]Object{}
	for _, object := range t.objects {
		byFile[object.From] = append(byFile[object.From], object)
	}
	for _, file := range slices.SortedFunc(maps.Keys(byFile), func(a, b string) int {
		// Variants have longer names: install.yaml, install-v1beta1.yaml.
		return cmp.Or(cmp.Compare(len(byFile[b]), len(byFile[a])), cmp.Compare(len(a), len(b)), strings.Compare(a, b))
	}) {
		w := runs(byFile[file], p)
		if w == nil {
			continue
		}
		folder := t.folderOf(file)
		i := &installation{source: file, objects: t.around(w, folder, byFile[file]), workload: w}
		if with := w.fullest(folder); with != "" {
			i.source += " with " + with
		}
		if t.locate(file).isExample() || w.scripted() {
			examples = append(examples, i)
		} else {
			own = append(own, i)
		}
	}
	return own, examples
}

// shellVariable is a whole value that a script fills in. Kubernetes' own have other brackets.
var shellVariable = regexp.MustCompile(`^\$(\w+|\{\w+\})$`)

func (w *workload) scripted() bool {
	return slices.ContainsFunc(w.container.Env, func(e corev1.EnvVar) bool { return shellVariable.MatchString(e.Value) })
}

// folderOf are the manifests of the folder that a file is in.
func (t *tree) folderOf(file string) []Object {
	return slices.DeleteFunc(slices.Clone(t.objects), func(o Object) bool {
		return filepath.Dir(o.From) != filepath.Dir(file) || !isManifest(o.From)
	})
}

// fullest takes a program's arguments from a file of its folder that has only the same Deployment, and
// turns more on: that one is applied after the first. It returns the file's name, or "".
func (w *workload) fullest(folder []Object) (with string) {
	for _, other := range workloads(folder) {
		from := other.object.From
		if from == w.object.From || other.deployment.Name != w.deployment.Name || other.container.Name != w.container.Name {
			continue
		}
		more := len(other.container.Args) > len(w.container.Args) && !slices.ContainsFunc(w.container.Args, func(arg string) bool {
			return !slices.Contains(other.container.Args, arg)
		})
		whole := slices.ContainsFunc(folder, func(o Object) bool { return o.From == from && o.GetKind() != other.object.GetKind() })
		if more && !whole {
			w.container.Args, with = other.container.Args, filepath.Base(from)
		}
	}
	return with
}

// around adds what the other manifests of a folder install: settings, other programs. Left out are
// examples, and files with the same program once more: they are alternatives.
func (t *tree) around(own *workload, folder, all []Object) []Object {
	if slices.Contains(t.kustoms, filepath.Dir(own.object.From)) {
		return all // there are patches among them
	}
	var alternatives []string
	for _, w := range workloads(folder) {
		if w.container.Image == own.container.Image || w.deployment.Name == own.deployment.Name {
			alternatives = append(alternatives, w.object.From)
		}
	}
	for _, o := range folder {
		if !among(all, &o) && builtin(o) != nil && !slices.Contains(alternatives, o.From) {
			all = append(all, o)
		}
	}
	return all
}

// rendered are the charts of Helm that run a program. lacks is what keeps others from it.
func (t *tree) rendered(p *names) (all []*installation, lacks []string) {
	folders := t.withoutExamples(t.charts)
	slices.SortFunc(folders, shallow)
	for _, folder := range slices.Compact(folders) {
		r, set, err := render(t.dir, folder)
		if err != nil {
			lacks = append(lacks, fmt.Sprintf("what the chart %s installs: %v", folder, err))
			continue
		}
		source := folder
		if set != "" {
			source += " with " + set + "=true"
		}
		if w := runs(r.objects, p); w != nil {
			all = append(all, &installation{source, r.objects, w, r.lacks})
		} else {
			lacks = append(lacks, r.lacks...)
		}
	}
	return all, lacks
}

// withoutExamples returns the folders that hold no documentation, samples or tests.
func (t *tree) withoutExamples(folders []string) []string {
	return slices.DeleteFunc(slices.Clone(folders), func(folder string) bool { return t.locate(folder).isExample() })
}

func shallow(a, b string) int {
	return cmp.Or(cmp.Compare(strings.Count(a, "/"), strings.Count(b, "/")), strings.Compare(a, b))
}

const definitionKind = "CustomResourceDefinition"

// definitions counts the kinds that an installation defines.
func definitions(all []Object) (n int) {
	for _, object := range all {
		if object.GetKind() == definitionKind {
			n++
		}
	}
	return n
}
