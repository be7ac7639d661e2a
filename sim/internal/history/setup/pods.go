package setup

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

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
)

// InstalledFile records the pods that the installation gave the programs when init last ran. The
// difference between it and vmreplay.yaml is what the user has changed.
const InstalledFile = "installed.yaml"

// ApplyProject applies the user's changes and answers in vmreplay.yaml, and the extra arguments, to the pods
// that discovery found. The operator thus follows both its manifests and the user's edits.
func (s *OperatorUnderTest) ApplyProject(keep string) error {
	o := s.Operator
	s.Installed = s.Programs(run.SeenFrom(s.Home, o.Dir))
	if s.Tree != nil {
		original, err := s.installedAtInit()
		if err != nil {
			return err
		}
		o.Programs[0].Flags = s.Tree.Tree.Flags
		installed := o.Pod
		o.Pod = mergePod(PodOf(original, s.Tree.Name), *s.Tree.Main, o.Pod)
		s.overridden = !SamePod(&installed, o.Pod)
		s.replaced = s.overridden && PodOf(original, s.Tree.Name) == nil
		for i, p := range o.Companions {
			if edited := PodOf(s.Project, p.Name); edited != nil {
				o.Companions[i].Pod = mergePod(PodOf(original, p.Name), *edited, p.Pod)
			}
		}
	}
	if err := AnswersOf(s).apply(); err != nil {
		return err
	}
	if !containsRun(o.Pod.Args, s.Choice.Args) || AnswersOf(s).overridden().Args != nil { // init may have stored them already
		o.Pod.Args = slices.Concat(o.Pod.Args, s.Choice.Args)
	}
	o.Pod.Args = slices.Concat(o.Pod.Args, discover.ResolveInitFiles(o))
	if s.Installing && s.Tree == nil && len(s.Choice.Args) == 0 {
		return s.adoptKeptArgs(keep)
	}
	return nil
}

// adoptKeptArgs gives the first init the arguments that an earlier try --keep added to those of the
// installation. The findings that it saved need them.
func (s *OperatorUnderTest) adoptKeptArgs(keep string) error {
	path := filepath.Join(keep, TreesFile)
	if was, err := generated.AuthorOf(path); was != generated.Generated && was != generated.Edited {
		return err
	}
	kept, err := project.Load(path, packs.Simulator().Catalog())
	if err != nil {
		return fmt.Errorf("%s has the arguments of an earlier try --keep, and cannot be read: correct or delete it: %v", path, err) //nolint:errorlint // a wrapped list of problems would be printed without this advice
	}
	o := s.Operator
	if t := mainTree(kept, o.Dir, o.Programs[0].Dir); t != nil {
		if added := commandline.AddedArgs(o.Pod.Args, t.Main.Args); len(added) > 0 {
			o.Pod.Args = slices.Concat(o.Pod.Args, added)
			s.Log.Notifyf(render.Kept, "the arguments of an earlier try --keep, from %s: %s", path, strings.Join(added, " "))
		}
	}
	return nil
}

func (s *OperatorUnderTest) installedAtInit() (*project.File, error) {
	path := filepath.Join(s.Home, InstalledFile)
	if _, err := os.Stat(path); s.Home == "" || errors.Is(err, fs.ErrNotExist) {
		return &project.File{}, nil
	}
	original, err := project.Load(path, packs.Simulator().Catalog())
	if err != nil {
		return nil, fmt.Errorf("%s is generated, and cannot be read: delete it and run vmreplay init: %v", path, err) //nolint:errorlint // a wrapped list of problems would be printed without this advice
	}
	return original, nil
}

// PodOf returns the pod of the project's tree with the given name, or nil.
func PodOf(p *project.File, name string) *agent.Pod {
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

// mergePod is a three-way merge: it applies the changes from original to edited to current. If
// original is nil, edited wins.
func mergePod(original *agent.Pod, edited, current agent.Pod) agent.Pod {
	if original == nil {
		return edited
	}
	current.Command = mergeValue(original.Command, edited.Command, current.Command)
	current.Namespace = mergeValue(original.Namespace, edited.Namespace, current.Namespace)
	current.ServiceAccount = mergeValue(original.ServiceAccount, edited.ServiceAccount, current.ServiceAccount)
	current.WorkingDir = mergeValue(original.WorkingDir, edited.WorkingDir, current.WorkingDir)
	current.Args = mergeList(original.Args, edited.Args, current.Args)
	current.Certificates = mergeList(original.Certificates, edited.Certificates, current.Certificates)
	current.CertificateFiles = mergeList(original.CertificateFiles, edited.CertificateFiles, current.CertificateFiles)
	current.Env = mergeMap(original.Env, edited.Env, current.Env)
	current.Files = mergeMap(original.Files, edited.Files, current.Files)
	current.Image = mergeMap(original.Image, edited.Image, current.Image)
	current.Secrets = mergeMap(original.Secrets, edited.Secrets, current.Secrets)
	current.Services = mergeMap(original.Services, edited.Services, current.Services)
	return current
}

func mergeValue(original, edited, current string) string {
	if edited == original {
		return current
	}
	return edited
}

// mergeList keeps items that the user appended. After any other edit, the user's list wins,
// because the order of arguments matters.
func mergeList(original, edited, current []string) []string {
	if len(edited) >= len(original) && slices.Equal(edited[:len(original)], original) && !slices.Equal(edited, current) {
		return slices.Concat(current, edited[len(original):])
	}
	return edited
}

func mergeMap(original, edited, current map[string]string) map[string]string {
	merged := map[string]string{}
	maps.Copy(merged, current)
	for key := range original {
		if _, kept := edited[key]; !kept {
			delete(merged, key)
		}
	}
	for key, value := range edited {
		if old, was := original[key]; !was || old != value {
			merged[key] = value
		}
	}
	return merged
}

// SamePod reports whether a is not nil and equals b.
func SamePod(a *agent.Pod, b agent.Pod) bool {
	return a != nil && cmp.Equal(*a, b, cmpopts.EquateEmpty())
}
