package discover

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// A Program is a main package of the repository.
type Program struct {
	Dir string
	// Flags are the go build flags that the repository uses for the program: build tags and the
	// linker flags that set its version.
	Flags []string
	// Why lists the evidence that the program is, or is not, the operator. Each entry completes
	// "the program ...".
	Why   []string
	score int
}

// toolWords mark the paths of development tools and clients.
var toolWords = []string{"hack", "test", "e2e", "example", "docs", "tools", "gen", "kubectl", "cli", "plugin"}

// rankPrograms returns the main packages, the most likely operator first.
func rankPrograms(repo *locations.Contents) (all []Program) {
	module := repo.Code.Module()
	for folder, imports := range repo.Code.Mains {
		p := Program{Dir: folder}
		rate := func(points int, why string, found bool) {
			if found {
				p.score += points
				p.Why = append(p.Why, why)
			}
		}
		rate(5, "creates a manager", slices.ContainsFunc(imports, func(i string) bool {
			return i == "sigs.k8s.io/controller-runtime" || strings.HasSuffix(i, "controller-runtime/pkg/manager")
		}) || repo.Code.CreatesManager(imports, module, 2))
		rate(3, "uses leader election", slices.ContainsFunc(imports, func(i string) bool { return strings.HasSuffix(i, "/leaderelection") }))
		rate(2, "imports controllers", slices.ContainsFunc(imports, func(i string) bool {
			return !strings.Contains(i, "controller-runtime") && slices.ContainsFunc(strings.Split(i, "/"), func(part string) bool {
				return strings.HasPrefix(part, "controller") || strings.HasPrefix(part, "reconciler") || part == "operator"
			})
		}))
		tags, isBuilt := repo.Build.Builds(folder)
		rate(4, "is built by a Dockerfile or Makefile", isBuilt)
		p.Flags = tags
		rate(2, "is in kubebuilder's default location", folder == "." || folder == "cmd")
		name := filepath.Base(folder)
		rate(4, "is named like an operator or the project", workloads.IsOperatorWord(name) || name == filepath.Base(repo.Dir))
		dash := strings.LastIndex(name, "-")
		rate(1, "has a name that ends like an operator's", dash >= 0 && workloads.IsOperatorWord(name[dash+1:]))
		rate(5, "has a Helm chart in its folder", slices.ContainsFunc(repo.Charts, func(chart string) bool { return strings.HasPrefix(chart, folder+"/") }))
		rate(-9, "looks like a development tool", repo.Locate(folder).Has(toolWords...))
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b Program) int {
		return cmp.Or(cmp.Compare(b.score, a.score), cmp.Compare(len(repofile.Words(a.Dir)), len(repofile.Words(b.Dir))), strings.Compare(a.Dir, b.Dir))
	})
	return all
}

// maxOtherPrograms bounds the programs that are built because the first has not read the sample.
const maxOtherPrograms = 3

// OtherControllers returns the folders of the programs that contain controllers and do not run, the likeliest first. The
// ranking of programs only orders them: a run shows which one watches a kind.
func OtherControllers(o *Operator) (all []string) {
	for _, p := range o.Programs[1:] {
		runs := slices.ContainsFunc(o.Companions, func(c Companion) bool { return c.Program == p.Dir })
		if !runs && len(all) < maxOtherPrograms && o.repo.Code.HasControllers(o.repo.Code.Closure(p.Dir)) {
			all = append(all, p.Dir)
		}
	}
	return all
}

// moveToFront makes the program at index i the first one, which is the operator.
func moveToFront(programs []Program, i int) {
	chosen := programs[i]
	copy(programs[1:i+1], programs[:i])
	programs[0] = chosen
}

func programDirs(programs []Program) string {
	var all []string
	for _, p := range programs {
		all = append(all, p.Dir)
	}
	return cmp.Or(strings.Join(all, ", "), "none")
}

// programStartedBy returns the index of the program whose folder has the name of the container's
// command, or -1. It ignores tools.
func programStartedBy(programs []Program, c *corev1.Container) int {
	command := commandline.WithoutInit(c.Command)
	return slices.IndexFunc(programs, func(p Program) bool {
		return len(command) > 0 && filepath.Base(p.Dir) == path.Base(command[0]) && p.score >= 0
	})
}

// BuildFlags returns the go build flags of the program in a folder.
func (o *Operator) BuildFlags(folder string) []string {
	i := slices.IndexFunc(o.Programs, func(p Program) bool { return p.Dir == folder })
	if i < 0 {
		return nil
	}
	return o.Programs[i].Flags
}

// addLinkerFlags gives each program its linker flags. image is the installed image, or "".
func addLinkerFlags(o *Operator, image string) {
	for i := range o.Programs {
		p := &o.Programs[i]
		p.Flags = append(p.Flags, o.repo.Build.LinkerFlags(p.Dir, image)...)
	}
}
