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

// A workload is one container of a Deployment or StatefulSet, and a candidate for running the
// operator's program.
type workload struct {
	object     RepositoryObject
	deployment *appsv1.Deployment // a StatefulSet is decoded as a Deployment too; the fields used here are the same
	container  *corev1.Container
	score      int // how well the container matches the operator's program; above 0 is a match
}

func (w *workload) namespace() string { return cmp.Or(w.deployment.Namespace, "default") }

// programNames are the words by which an installation may refer to a program.
type programNames struct {
	own     []string // the words of the program's folder
	project []string

	deployment string   // the name from Options.Deployment, or ""
	skipped    []string // the workloads that were skipped because their name is not Options.Deployment
}

func (n *programNames) skippedNames() string {
	slices.Sort(n.skipped)
	return cmp.Or(strings.Join(slices.Compact(n.skipped), ", "), "none")
}

// genericFolders are folder names that do not identify a program.
var genericFolders = []string{"cmd", "main", "bin", "src", "pkg", "app"}

// operatorWords are common in the names of operators.
var operatorWords = []string{"manager", "operator", "controller"}

func (repo *repository) namesOf(p *Program) *programNames {
	n := &programNames{project: words(filepath.Base(repo.dir))}
	n.project = append(n.project, words(repo.code.module())...)
	for _, word := range words(path.Base(filepath.ToSlash(p.Dir))) {
		if !slices.Contains(genericFolders, word) {
			n.own = append(n.own, word)
		}
	}
	return n
}

// bestWorkload returns the container that most likely runs the program, or nil.
func bestWorkload(all []RepositoryObject, p *programNames) (best *workload) {
	for _, w := range workloads(all) {
		if p.deployment != "" && p.deployment != w.deployment.Name {
			p.skipped = append(p.skipped, w.deployment.Name)
			continue
		}
		w.score = p.score(w.deployment.Name, w.container)
		if best == nil || w.score > best.score {
			best = w
		}
	}
	return best
}

// workloads returns every container of the Deployments and StatefulSets among the objects.
func workloads(all []RepositoryObject) (found []*workload) {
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

// score rates how well a container matches the program, by the words in the workload's name and in
// the container's name, image and command. Unrelated words lower the score, which favors the
// controller over a product's web server or webhooks. The container with fewer words wins a tie.
func (n *programNames) score(workload string, c *corev1.Container) (points int) {
	image, _, _ := strings.Cut(path.Base(c.Image), ":")
	used := slices.Concat(words(workload), words(c.Name), words(image))
	if args := slices.Concat(withoutInit(c.Command), c.Args); len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		used = append(used, words(path.Base(args[0]))...)
	}
	slices.Sort(used)
	used = slices.Compact(used)
	has := func(some []string) bool {
		return slices.ContainsFunc(some, func(word string) bool { return slices.Contains(used, word) })
	}
	if has(n.own) {
		points += 4
	}
	if len(n.own) > 1 && !slices.ContainsFunc(n.own, func(word string) bool { return !slices.Contains(used, word) }) {
		points++ // all words of the program's name match; other programs may share only some
	}
	if has(operatorWords) {
		points += 2
	}
	if has(n.project) {
		points++
	}
	unrelated := func(word string) bool { return !slices.Contains(slices.Concat(n.own, n.project, operatorWords), word) }
	for _, word := range used {
		if unrelated(word) {
			points--
		}
	}
	if !slices.ContainsFunc(words(workload), unrelated) {
		points += 2 // the name has no unrelated word: prefers "gears" to "gears-access-manager"
	}
	return 100*points - len(used)
}

// initPrograms are init processes that start a container's program and wait for it.
var initPrograms = []string{"tini", "dumb-init", "catatonit"}

// withoutInit removes a leading init process, such as "tini --", from a command.
func withoutInit(command []string) []string {
	if i := slices.Index(command, "--"); i > 0 && slices.Contains(initPrograms, path.Base(command[0])) {
		return command[i+1:]
	}
	return command
}
