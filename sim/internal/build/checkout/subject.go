package checkout

import (
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/build/binding"
	"github.com/vmreplay/vmreplay/sim/internal/build/cache"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
)

// Config configures a Subject.
type Config struct {
	Tree    Tree
	Binding string // path of the test file that builds the controller
	// Main, if not nil, is the pod in which the package's own main function runs. No binding is
	// needed then.
	Main    *agent.Pod
	Patches string   // glob pattern of the patch files; empty means none
	Kinds   []string // kinds of patch sets; empty means all
	// Isolate gives each run its own process.
	Isolate bool
	// PlainGo builds without the patched runtime, so runs may be nondeterministic.
	PlainGo bool
	// Cache is the directory for binaries. It defaults to one in the user's cache directory.
	Cache string
	// Progress receives messages about downloads and slow builds. It may be nil.
	Progress io.Writer
	// Debug, if not nil, builds for a debugger.
	Debug *Debug
	// Isolation is for vmreplay's own commands. See docs/reference/limits.md#isolation for what holds without it.
	Isolation isolation.Settings
}

// A Subject is a controller in its own source tree, built with each of several patch sets.
type Subject struct {
	Patches []Patch
	Sets    []Set
	// Built counts the binaries that were not found in the cache.
	Built int
	// Warning says why runs may be nondeterministic. It is empty if they should be deterministic.
	Warning string
	// Product and Known are those of the tree's profile. They are empty if no pack knows the tree.
	Product string
	Known   operator.KnownBugs

	isolate     bool
	pod         string     // path of the file with Config.Main
	main        *agent.Pod // Config.Main, unless a pack's binding runs it
	fromShell   []string   // the NAME=value pairs that Config.Main takes from the shell
	tree        *Tree
	binding     *binding.BindingFile
	debug       *Debug
	binaries    *build.OperatorBuild // nil if a bundle has the binary
	cache       *cache.BuildCache
	environment environment
	remotes     map[string]*coordinator.Remote // the child processes of each patch set
	wired       map[string]*wiredSet           // by the name of each patch set that was built
	changes     map[string]build.ChangedFiles  // the results of changesOf, by Set.id
	others      []*companion
	cast        Cast // see RunBeside
	sourcesOnce sync.Once
	sources     []string // directories to search for CRDs; see searchDirs
}

// Open checks everything that can be checked without compiling: the source tree and the binding
// exist, patches that name an upstream commit match it, and the series applies both in one git
// apply and patch by patch.
func Open(c Config) (*Subject, error) {
	tree := c.Tree
	if tree.Progress == nil {
		tree.Progress = c.Progress
	}
	if err := tree.check(); err != nil {
		return nil, err
	}
	bound, err := c.loadBinding()
	if err != nil {
		return nil, err
	}
	s := &Subject{tree: &tree, binding: bound, debug: c.Debug, isolate: c.Isolate, remotes: map[string]*coordinator.Remote{}}
	s.wired = map[string]*wiredSet{}
	s.changes = map[string]build.ChangedFiles{}
	if s.Patches, err = LoadPatches(c.Patches); err != nil {
		return nil, err
	}
	if err := s.checkPatches(&tree); err != nil {
		return nil, err
	}
	kinds := c.Kinds
	if len(kinds) == 0 {
		kinds = Kinds()
	}
	if s.Sets, err = Sets(s.Patches, kinds); err != nil {
		return nil, err
	}
	if c.PlainGo && bound.RunsMain {
		return nil, errors.New("--plain-go: a program's own main function runs only with the patched Go runtime: remove the flag, or write a binding that starts the controllers (see: vmreplay bind)")
	}
	if err := s.openBuilder(&c); err != nil {
		return nil, err
	}
	if c.Main != nil {
		pod, err := s.takeShellVariables(*c.Main)
		if err != nil {
			return nil, err
		}
		text, err := agent.MarshalPod(pod)
		if err != nil {
			return nil, err
		}
		s.pod, err = s.cache.File("pod.json", text)
		if err != nil {
			return nil, err
		}
	}
	profile := operator.ProfileOf(c.Tree.Dir)
	if profile != nil {
		s.Product = profile.Product
		s.Known = profile.Known
	}
	if profile == nil || !profile.Runs(c.Tree.Package) {
		s.main = c.Main
	}
	s.environment = s.newEnvironment(&c)
	return s, nil
}

func (s *Subject) checkPatches(tree *Tree) error {
	for _, p := range s.Patches {
		if err := p.CheckUpstream(); err != nil {
			return err
		}
	}
	if err := checkSeries(tree.Dir, s.Patches); err != nil {
		return fmt.Errorf("the series does not apply: %w", err)
	}
	if _, err := apply(tree.Dir, s.Patches); err != nil {
		return fmt.Errorf("patch set %s: %w", All, err)
	}
	return nil
}

// Set returns the patch set with the given name, and adds it to Sets if necessary.
func (s *Subject) Set(name string) (Set, error) {
	set, err := parseSet(s.Patches, name)
	if err != nil {
		return Set{}, err
	}
	if !slices.ContainsFunc(s.Sets, func(o Set) bool { return o.Name == name }) {
		s.Sets = append(s.Sets, set)
	}
	return set, nil
}

// Build builds the binaries of the given sets, or finds them in the cache, and starts each one. It
// fails if one does not compile or start.
func (s *Subject) Build(sets []Set) error {
	for _, set := range sets {
		if s.remotes[set.Name] != nil {
			continue
		}
		binary, made, err := s.build(set)
		if err != nil {
			return err
		}
		if made {
			s.Built++
		}
		remote := &coordinator.Remote{
			Isolate: s.isolate, Once: s.binding.RunsMain, Seeded: s.isPatched(),
			Command: func() *exec.Cmd { return s.command(binary) },
		}
		if s.debug != nil && !s.binding.RunsMain { // what a main function prints becomes its log
			remote.Output = s.debug.Output
		}
		if _, err := remote.Programs(); err != nil {
			return fmt.Errorf("patch set %s: the test binary of %s does not run: %w", set.Name, s.tree.Package, err)
		}
		s.remotes[set.Name] = remote
	}
	return nil
}

// command returns the command that starts a child in its package's directory, as go test does.
func (s *Subject) command(binary string) *exec.Cmd {
	cmd := exec.Command(binary, "-test.run=^"+s.binding.Test+"$", "-test.timeout=0")
	cmd.Dir = s.tree.packageDir()
	s.environment.apply(cmd)
	cmd.Env = append(cmd.Env, s.fromShell...)
	if s.pod != "" {
		cmd.Env = append(cmd.Environ(), agent.EnvPod+"="+s.pod)
	}
	if s.debug != nil {
		cmd.Env = append(cmd.Environ(), protocol.EnvVisits+"=1")
	}
	return cmd
}

// Source returns a key for the source tree's contents and its program's pod. Subjects with equal
// Source behave the same.
func (s *Subject) Source() string {
	if s.binaries == nil {
		return s.tree.packageDir() + s.pod // an unpacked bundle never changes
	}
	key, _ := s.binaries.Key(nil) // Build reports this error
	return key + s.pod
}

// Module returns the directory of the controller's module.
func (s *Subject) Module() string { return s.tree.moduleDir() }

// Close stops the child processes.
func (s *Subject) Close() {
	for _, r := range s.remotes {
		r.Close()
	}
	for _, o := range s.others {
		o.Close()
	}
	s.cache.Release()
}
