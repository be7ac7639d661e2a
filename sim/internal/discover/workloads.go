package discover

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// A workload is a Deployment or a StatefulSet whose container may run the program.
type workload struct {
	object     Object
	deployment *appsv1.Deployment // what is read of it, a StatefulSet has, too
	container  *corev1.Container
	score      int // how much speaks for it
}

func (w *workload) namespace() string { return cmp.Or(w.deployment.Namespace, "default") }

// names are the words by which an installation may call a program.
type programNames struct {
	own     []string // of its folder
	project []string

	deployment string   // the one that is known to run it, or ""
	skipped    []string // those that were passed over for it
}

func (n *programNames) skippedNames() string {
	slices.Sort(n.skipped)
	return cmp.Or(strings.Join(slices.Compact(n.skipped), ", "), "none")
}

// folders say nothing of the program in them.
var genericFolders = []string{"cmd", "main", "bin", "src", "pkg", "app"}

// operators are what operators are called.
var operatorWords = []string{"manager", "operator", "controller"}

func (repo *repository) namesOf(p *Program) *programNames {
	n := &programNames{project: words(filepath.Base(repo.dir))}
	n.project = append(n.project, words(repo.module())...)
	for _, word := range words(path.Base(filepath.ToSlash(p.Dir))) {
		if !slices.Contains(genericFolders, word) {
			n.own = append(n.own, word)
		}
	}
	return n
}

// runs finds the container that most likely runs the program.
func bestWorkload(all []Object, p *programNames) (best *workload) {
	for _, w := range workloads(all) {
		if p.deployment != "" && p.deployment != w.deployment.Name {
			p.skipped = append(p.skipped, w.deployment.Name)
			continue
		}
		if w.score = p.score(w.deployment.Name, w.container); best == nil || w.score > best.score {
			best = w
		}
	}
	return best
}

// workloads are all containers of an installation, each with what it is in.
func workloads(all []Object) (found []*workload) {
	for _, object := range all {
		if kind := object.GetKind(); kind != "Deployment" && kind != "StatefulSet" {
			continue
		}
		var d appsv1.Deployment
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &d); err != nil {
			continue
		}
		containers := d.Spec.Template.Spec.Containers
		for i := range containers {
			found = append(found, &workload{object: object, deployment: &d, container: &containers[i]})
		}
	}
	return found
}

// fit weighs what a container is called, what it runs, and the name of its workload. Of a
// product with a controller, a web server and webhooks, few words beside the program's speak
// for the first. Where that leaves several, it is the one that is called most plainly.
func (n *programNames) score(workload string, c *corev1.Container) (points int) {
	image, _, _ := strings.Cut(path.Base(c.Image), ":")
	said := slices.Concat(words(workload), words(c.Name), words(image))
	if args := slices.Concat(withoutInit(c.Command), c.Args); len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		said = append(said, words(path.Base(args[0]))...)
	}
	slices.Sort(said)
	said = slices.Compact(said)
	has := func(some []string) bool {
		return slices.ContainsFunc(some, func(word string) bool { return slices.Contains(said, word) })
	}
	if has(n.own) {
		points += 4
	}
	if len(n.own) > 1 && !slices.ContainsFunc(n.own, func(word string) bool { return !slices.Contains(said, word) }) {
		points++ // the whole name: other programs may have a part of it in theirs
	}
	if has(operatorWords) {
		points += 2
	}
	if has(n.project) {
		points++
	}
	foreign := func(word string) bool { return !slices.Contains(slices.Concat(n.own, n.project, operatorWords), word) }
	for _, word := range said {
		if foreign(word) {
			points--
		}
	}
	if !slices.ContainsFunc(words(workload), foreign) {
		points += 2 // of "gears" and "gears-access-manager", the first is the operator
	}
	return 100*points - len(said)
}

// inits start a program in a container and wait for it.
var initPrograms = []string{"tini", "dumb-init", "catatonit"}

// program is a command without what only starts it.
func withoutInit(command []string) []string {
	if i := slices.Index(command, "--"); i > 0 && slices.Contains(initPrograms, path.Base(command[0])) {
		return command[i+1:]
	}
	return command
}
