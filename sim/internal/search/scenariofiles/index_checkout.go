package scenariofiles

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A SavedCheckout identifies the code in which a finding was saved, so that another checkout of it can be recognized,
// also after this one is deleted.
type SavedCheckout struct {
	Root string `json:"root"`
	// Module is the path of the Go module in ModuleDir, which is relative to Root.
	Module    string `json:"module"`
	ModuleDir string `json:"moduleDir"`
}

// rootOf returns the git repository that contains dir, or else its module, or else dir.
func rootOf(dir string) string {
	root := render.RepositoryRoot(dir)
	if userfile.Exists(filepath.Join(root, ".git")) {
		return root
	}
	return cmp.Or(source.ModuleOf(root), root)
}

// checkout returns r.Checkout, or else reads it from the disk. It is nil if the code is not in a module.
func (r *FindingRecord) checkout() *SavedCheckout {
	if r.Checkout != nil {
		return r.Checkout
	}
	root, dirs := rootOf(r.Repository), []string{r.Repository}
	if r.Source != nil { // the module may be below the repository
		dirs = append(dirs, filepath.Dir(r.Source.File))
	}
	for _, dir := range dirs {
		dir = source.ModuleOf(dir)
		if dir != "" && filepath.IsLocal(run.SeenFrom(root, dir)) && source.ModulePath(dir) != "" {
			return &SavedCheckout{root, source.ModulePath(dir), run.SeenFrom(root, dir)}
		}
	}
	return nil
}

// hasOtherCheckoutHere reports whether the user is in another checkout of the finding's module.
func (r *FindingRecord) hasOtherCheckoutHere() bool {
	was, here := r.checkout(), rootOf(".")
	return was != nil && was.Root != here && source.ModulePath(filepath.Join(here, was.ModuleDir)) == was.Module
}

// moveHere makes r and s refer to the user's checkout, if that is another one of the finding's module.
func (r *FindingRecord) moveHere(s *Selection) {
	if !r.hasOtherCheckoutHere() {
		return
	}
	move := project.Relocation{From: r.checkout().Root, To: rootOf(".")}
	for _, path := range r.paths() {
		if path != &r.Trees.Dir || filepath.IsAbs(*path) { // otherwise it is the name of a tree
			*path = move.Path(*path)
		}
	}
	r.Trees.Real = mapRealFolders(r.Trees.Real, move.Path)
	r.Dir = userfile.Absolute(".")
	r.Checkout = nil
	s.Trees.Relocation = move
}

// paths returns the fields of r that name inputs of the replay, other than its scenario. It first copies those that
// r shares with the caller.
func (r *FindingRecord) paths() []*string {
	paths := []*string{&r.Repository, &r.Project, &r.Trees.Dir, &r.Trees.Binding, &r.Trees.Patches, &r.Trees.File}
	if r.Source != nil {
		source := *r.Source
		r.Source, paths = &source, append(paths, &source.File)
	}
	r.CRDs = slices.Clone(r.CRDs)
	for i := range r.CRDs {
		paths = append(paths, &r.CRDs[i])
	}
	return paths
}
