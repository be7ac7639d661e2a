package workloads

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A Workload is one container of a Deployment or StatefulSet, and a candidate for running the
// operator's program.
type Workload struct {
	Object     objects.RepositoryObject
	Deployment *appsv1.Deployment // a StatefulSet is decoded as a Deployment too; the fields used here are the same
	Container  *corev1.Container
	Score      int // how well the container matches the operator's program; above 0 is a match
}

// Namespace returns the namespace of the workload, or "default" if it has none.
func (w *Workload) Namespace() string { return cmp.Or(w.Deployment.Namespace, "default") }

// ProgramNames are the words by which an installation may refer to a program.
type ProgramNames struct {
	own     []string // the words of the program's folder
	project []string

	Deployment string   // the name of the workload that the user has chosen, or ""
	skipped    []string // the workloads that were skipped because they have another name
}

// SkippedNames lists the workloads that Best has passed over because the user has named another.
func (n *ProgramNames) SkippedNames() string {
	slices.Sort(n.skipped)
	return cmp.Or(strings.Join(slices.Compact(n.skipped), ", "), "none")
}

// genericFolders are folder names that do not identify a program.
var genericFolders = []string{"cmd", "main", "bin", "src", "pkg", "app"}

// operatorWords are common in the names of operators.
var operatorWords = []string{"manager", "operator", "controller"}

// NamesOf returns the names of the program in a folder of the repository dir.
func NamesOf(dir, program string) *ProgramNames {
	n := &ProgramNames{project: repofile.Words(filepath.Base(dir))}
	n.project = append(n.project, repofile.Words(source.ModulePath(dir))...)
	for _, word := range repofile.Words(path.Base(filepath.ToSlash(program))) {
		if !slices.Contains(genericFolders, word) {
			n.own = append(n.own, word)
		}
	}
	return n
}

// Best returns the container that most likely runs the program, or nil.
func Best(all []objects.RepositoryObject, p *ProgramNames) (best *Workload) {
	for _, w := range In(all) {
		if p.Deployment != "" && p.Deployment != w.Deployment.Name {
			p.skipped = append(p.skipped, w.Deployment.Name)
			continue
		}
		w.Score = p.Score(w.Deployment.Name, w.Container)
		if best == nil || w.Score > best.Score {
			best = w
		}
	}
	return best
}

// In returns every container of the Deployments and StatefulSets among the objects.
func In(all []objects.RepositoryObject) (found []*Workload) {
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
			found = append(found, &Workload{Object: object, Deployment: &d, Container: &containers[i]})
		}
	}
	return found
}

// Score rates how well a container matches the program, by the words in the workload's name and in
// the container's name, image and command. Unrelated words lower the score, which favors the
// controller over a product's web server or webhooks. The container with fewer words wins a tie.
func (n *ProgramNames) Score(workload string, c *corev1.Container) (points int) {
	image, _, _ := strings.Cut(path.Base(c.Image), ":")
	used := slices.Concat(repofile.Words(workload), repofile.Words(c.Name), repofile.Words(image))
	if args := slices.Concat(commandline.WithoutInit(c.Command), c.Args); len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		used = append(used, repofile.Words(path.Base(args[0]))...)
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
	if !slices.ContainsFunc(repofile.Words(workload), unrelated) {
		points += 2 // the name has no unrelated word: prefers "gears" to "gears-access-manager"
	}
	return 100*points - len(used)
}

// IsOperatorWord reports whether a word is common in the names of operators.
func IsOperatorWord(word string) bool { return slices.Contains(operatorWords, word) }
