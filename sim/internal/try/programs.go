package try

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/project"
)

// installedFile records the pods that the installation gave the programs when init last ran. The
// difference between it and vmreplay.yaml is what the user has changed.
const installedFile = "installed.yaml"

// applyProject applies the user's changes in vmreplay.yaml, and the extra arguments, to the pods
// that discovery found. The operator thus follows both its manifests and the user's edits.
func (s *session) applyProject() error {
	o := s.operator
	s.files.installed = s.programs(sim.SeenFrom(s.files.home, o.Dir))
	if s.tree != nil {
		base, err := s.installedAtInit()
		if err != nil {
			return err
		}
		o.Programs[0].Flags = s.tree.Tree.Flags
		installed := o.Pod
		o.Pod = mergePod(podOf(base, s.tree.Name), *s.tree.Main, o.Pod)
		s.overridden = !samePod(&installed, o.Pod)
		for i, p := range o.Companions {
			if edited := podOf(s.project, p.Name); edited != nil {
				o.Companions[i].Pod = mergePod(podOf(base, p.Name), *edited, p.Pod)
			}
		}
	}
	if s.installing && s.tree == nil && len(s.Choice.Args) == 0 {
		return s.adoptKeptArgs()
	}
	if !containsRun(o.Pod.Args, s.Choice.Args) { // init may have stored them already
		o.Pod.Args = slices.Concat(o.Pod.Args, s.Choice.Args)
	}
	return nil
}

// adoptKeptArgs gives the first init the arguments that an earlier try --keep added to those of the
// installation. The findings that it saved need them.
func (s *session) adoptKeptArgs() error {
	path := filepath.Join(s.files.keep, treesFile)
	if was, err := originOf(path); was != generated && was != edited {
		return err
	}
	kept, err := project.Load(path, packs.Simulator().Catalog())
	if err != nil {
		return fmt.Errorf("%s has the arguments of an earlier try --keep, and cannot be read: correct or delete it: %v", path, err) //nolint:errorlint // a wrapped list of problems would be printed without this advice
	}
	o := s.operator
	if t := mainTree(kept, o.Dir, o.Programs[0].Dir); t != nil {
		if added := discover.AddedArgs(o.Pod.Args, t.Main.Args); len(added) > 0 {
			o.Pod.Args = slices.Concat(o.Pod.Args, added)
			s.notifyf(Kept, "the arguments of an earlier try --keep, from %s: %s", path, strings.Join(added, " "))
		}
	}
	return nil
}

func (s *session) installedAtInit() (*project.File, error) {
	path := filepath.Join(s.files.home, installedFile)
	if _, err := os.Stat(path); s.files.home == "" || errors.Is(err, fs.ErrNotExist) {
		return &project.File{}, nil
	}
	base, err := project.Load(path, packs.Simulator().Catalog())
	if err != nil {
		return nil, fmt.Errorf("%s is generated, and cannot be read: delete it and run vmreplay init: %v", path, err) //nolint:errorlint // a wrapped list of problems would be printed without this advice
	}
	return base, nil
}

func podOf(p *project.File, name string) *lockstep.Pod {
	if i := slices.IndexFunc(p.Trees, func(t project.Tree) bool { return t.Name == name }); i >= 0 {
		return p.Trees[i].Main
	}
	return nil
}

// containsRun reports whether part is a contiguous part of all.
func containsRun(all, part []string) bool {
	for i := 0; i+len(part) <= len(all); i++ {
		if slices.Equal(all[i:i+len(part)], part) {
			return true
		}
	}
	return false
}

// mergePod is a three-way merge: it applies the changes from base to edited to current. Without a
// base, edited wins.
func mergePod(base *lockstep.Pod, edited, current lockstep.Pod) lockstep.Pod {
	if base == nil {
		return edited
	}
	current.Command = mergeValue(base.Command, edited.Command, current.Command)
	current.Namespace = mergeValue(base.Namespace, edited.Namespace, current.Namespace)
	current.ServiceAccount = mergeValue(base.ServiceAccount, edited.ServiceAccount, current.ServiceAccount)
	current.WorkingDir = mergeValue(base.WorkingDir, edited.WorkingDir, current.WorkingDir)
	current.Args = mergeList(base.Args, edited.Args, current.Args)
	current.Certificates = mergeList(base.Certificates, edited.Certificates, current.Certificates)
	current.Env = mergeMap(base.Env, edited.Env, current.Env)
	current.Files = mergeMap(base.Files, edited.Files, current.Files)
	current.Image = mergeMap(base.Image, edited.Image, current.Image)
	current.Secrets = mergeMap(base.Secrets, edited.Secrets, current.Secrets)
	current.Services = mergeMap(base.Services, edited.Services, current.Services)
	return current
}

func mergeValue(base, edited, current string) string {
	if edited == base {
		return current
	}
	return edited
}

// mergeList keeps items that the user appended. After any other edit, the user's list wins,
// because the order of arguments matters.
func mergeList(base, edited, current []string) []string {
	if len(edited) >= len(base) && slices.Equal(edited[:len(base)], base) && !slices.Equal(edited, current) {
		return slices.Concat(current, edited[len(base):])
	}
	return edited
}

func mergeMap(base, edited, current map[string]string) map[string]string {
	merged := map[string]string{}
	maps.Copy(merged, current)
	for key := range base {
		if _, kept := edited[key]; !kept {
			delete(merged, key)
		}
	}
	for key, value := range edited {
		if old, was := base[key]; !was || old != value {
			merged[key] = value
		}
	}
	return merged
}

// treeName returns the name of the operator's tree.
func (s *session) treeName() string {
	if s.tree != nil {
		return s.tree.Name
	}
	return plan.OperatorTree
}

// programs returns the operator and its companions as the trees of a project file. dir is the
// repository as seen from that file, or "" if the file is in it.
func (s *session) programs(dir string) []project.Program {
	o, source := s.operator, s.sourceTree()
	all := []project.Program{{Name: s.treeName(), Dir: dir, Package: source.Package, Flags: source.Flags, Pod: o.Pod}}
	for _, p := range o.Companions {
		all = append(all, project.Program{Name: p.Name, Dir: dir, Package: "./" + filepath.ToSlash(p.Program), Flags: o.BuildFlags(p.Program), Pod: p.Pod})
	}
	return all
}

// projectIsCurrent reports whether vmreplay.yaml starts every program as this session does.
func (s *session) projectIsCurrent() bool {
	return s.tree != nil && !slices.ContainsFunc(s.programs(""), func(p project.Program) bool { return !samePod(podOf(s.project, p.Name), p.Pod) })
}

func samePod(a *lockstep.Pod, b lockstep.Pod) bool {
	return a != nil && cmp.Equal(*a, b, cmpopts.EquateEmpty())
}

// selection returns the flags with which scenarios run the operator.
func (s *session) selection() plan.Selection {
	trees := plan.Trees{Dir: s.treeName(), File: filepath.Join(s.files.temp, treesFile), Progress: s.BuildProgress, Warnings: s.BuildProgress, Shared: &s.source, Context: s.ctx}
	trees.Isolation = s.Search.Selection.Trees.Isolation
	if t := s.tree; t != nil {
		trees.Patches, trees.ModFile, trees.Isolate = t.Patches, t.Tree.ModFile, t.Isolate
	}
	return plan.Selection{Source: plan.Source{ProjectDir: s.operator.Dir, Trees: trees}}
}
