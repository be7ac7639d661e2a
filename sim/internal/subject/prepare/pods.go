package prepare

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
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/project"
)

// InstalledFile records the pods that the installation gave the programs when init last ran. The
// difference between it and vmreplay.yaml is what the user has changed.
const InstalledFile = "installed.yaml"

// ApplyProject applies the user's changes in vmreplay.yaml, and the extra arguments, to the pods
// that discovery found. The operator thus follows both its manifests and the user's edits.
func (s *Subject) ApplyProject(keep string) error {
	o := s.Operator
	s.Installed = s.Programs(sim.SeenFrom(s.Home, o.Dir))
	if s.Tree != nil {
		base, err := s.installedAtInit()
		if err != nil {
			return err
		}
		o.Programs[0].Flags = s.Tree.Tree.Flags
		installed := o.Pod
		o.Pod = mergePod(PodOf(base, s.Tree.Name), *s.Tree.Main, o.Pod)
		s.overridden = !SamePod(&installed, o.Pod)
		for i, p := range o.Companions {
			if edited := PodOf(s.Project, p.Name); edited != nil {
				o.Companions[i].Pod = mergePod(PodOf(base, p.Name), *edited, p.Pod)
			}
		}
	}
	if s.Installing && s.Tree == nil && len(s.Choice.Args) == 0 {
		return s.adoptKeptArgs(keep)
	}
	if !containsRun(o.Pod.Args, s.Choice.Args) { // init may have stored them already
		o.Pod.Args = slices.Concat(o.Pod.Args, s.Choice.Args)
	}
	return nil
}

// adoptKeptArgs gives the first init the arguments that an earlier try --keep added to those of the
// installation. The findings that it saved need them.
func (s *Subject) adoptKeptArgs(keep string) error {
	path := filepath.Join(keep, TreesFile)
	if was, err := generated.OriginOf(path); was != generated.Generated && was != generated.Edited {
		return err
	}
	kept, err := project.Load(path, packs.Simulator().Catalog())
	if err != nil {
		return fmt.Errorf("%s has the arguments of an earlier try --keep, and cannot be read: correct or delete it: %v", path, err) //nolint:errorlint // a wrapped list of problems would be printed without this advice
	}
	o := s.Operator
	if t := mainTree(kept, o.Dir, o.Programs[0].Dir); t != nil {
		if added := discover.AddedArgs(o.Pod.Args, t.Main.Args); len(added) > 0 {
			o.Pod.Args = slices.Concat(o.Pod.Args, added)
			s.Log.Notifyf(notice.Kept, "the arguments of an earlier try --keep, from %s: %s", path, strings.Join(added, " "))
		}
	}
	return nil
}

func (s *Subject) installedAtInit() (*project.File, error) {
	path := filepath.Join(s.Home, InstalledFile)
	if _, err := os.Stat(path); s.Home == "" || errors.Is(err, fs.ErrNotExist) {
		return &project.File{}, nil
	}
	base, err := project.Load(path, packs.Simulator().Catalog())
	if err != nil {
		return nil, fmt.Errorf("%s is generated, and cannot be read: delete it and run vmreplay init: %v", path, err) //nolint:errorlint // a wrapped list of problems would be printed without this advice
	}
	return base, nil
}

// PodOf returns the pod of the project's tree with the given name, or nil.
func PodOf(p *project.File, name string) *lockstep.Pod {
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

// SamePod reports whether a is not nil and equals b.
func SamePod(a *lockstep.Pod, b lockstep.Pod) bool {
	return a != nil && cmp.Equal(*a, b, cmpopts.EquateEmpty())
}
