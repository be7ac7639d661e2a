package discover

import (
	"cmp"
	"context"
	"go/build"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// Options override the guesses of Find.
type Options struct {
	Main       string   // the folder of the operator's main package
	Deployment string   // the name of the Deployment or StatefulSet that runs the operator
	Args       []string // arguments in addition to those of the installation
	Kinds      []string // the kinds whose samples to use; empty for all
	// UsualSamples adds no sample for one of Kinds that would have none otherwise, such as a built-in kind.
	UsualSamples bool
	// Focus is for the caller of Find, which applies it after the user's answers.
	Focus Focus
	// Installation is the folder or file that installs the operator, relative to the repository.
	Installation string
	// Values are merged over the values of the installation's Helm chart. With them, Find prefers a chart to other
	// installations, and returns ErrNoChart if it chooses none.
	Values map[string]any
	// Settings is the folder that InstallSettings prefers.
	Settings string
	// Reported are the objects of a bug report, which take the place of the repository's samples.
	Reported []objects.RepositoryObject
}

// Resolve returns the folder to pass to Find. If folder holds a main package below the root of its
// module and Main is not set, Resolve sets Main to that package and returns the module root.
func (opts *Options) Resolve(folder string) string {
	p, err := build.ImportDir(folder, 0)
	if err != nil || p.Name != "main" || opts.Main != "" {
		return folder
	}
	root := source.ModuleOf(folder)
	here, err := filepath.Abs(folder)
	if err != nil || root == "" || root == here {
		return folder
	}
	opts.Main, _ = filepath.Rel(root, here) // cannot fail: root is an ancestor
	return root
}

// scan reads a folder. If the folder is a module without CRDs, charts or kustomizations, inside a
// git repository whose root is not a module, those files are probably elsewhere in the repository.
// scan then reads the whole repository and sets Main to the module's program.
func (opts *Options) scan(ctx context.Context, folder string) (*locations.Contents, error) {
	repo, err := locations.Scan(folder)
	if err != nil || len(repo.Code.Mains) == 0 || len(repo.Charts)+len(repo.Kustomizations) > 0 || slices.ContainsFunc(repo.Objects, func(o objects.RepositoryObject) bool { return o.GetKind() == objects.CRDKind }) {
		return repo, err
	}
	file, _ := git(ctx, folder, "ls-files", "--full-name", "go.mod") // empty outside a git repository
	module := filepath.Dir(filepath.FromSlash(strings.TrimSpace(string(file))))
	here, err := filepath.Abs(folder)
	root := strings.TrimSuffix(here, string(filepath.Separator)+module)
	if err != nil || module == "." || source.ModuleOf(root) != "" {
		return repo, err
	}
	opts.Main = filepath.Join(module, cmp.Or(opts.Main, rankPrograms(repo)[0].Dir))
	return locations.Scan(root)
}

// selectKinds returns the samples of the chosen kinds, or all samples if no kind is chosen. In a repository without any
// sample, the choice is not the mistake, and Operator.Missing says what the repository lacks.
func selectKinds(samples []Sample, chosen []string) ([]Sample, error) {
	if len(samples) == 0 {
		return nil, nil
	}
	var kinds []string
	for _, s := range samples {
		kinds = append(kinds, s.GetKind())
	}
	matches := func(kind string) func(string) bool {
		return func(other string) bool { return strings.EqualFold(kind, other) }
	}
	for _, kind := range chosen {
		if !slices.ContainsFunc(kinds, matches(kind)) {
			return nil, nearest.Unknown("--kind: the repository has no sample of the kind", kind, kinds)
		}
	}
	if len(chosen) > 0 {
		samples = slices.DeleteFunc(samples, func(s Sample) bool { return !slices.ContainsFunc(chosen, matches(s.GetKind())) })
	}
	return samples, nil
}

// unselectedKinds returns the kinds of which all has a sample, and selected has none.
func unselectedKinds(all, selected []Sample) (kinds []string) {
	for _, s := range all {
		if !slices.ContainsFunc(selected, func(other Sample) bool { return other.GetKind() == s.GetKind() }) {
			kinds = append(kinds, s.GetKind())
		}
	}
	return withoutDuplicates(kinds)
}
