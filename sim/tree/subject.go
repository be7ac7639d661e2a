package tree

import (
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// Config configures a Subject.
type Config struct {
	Tree    Tree
	Binding string // path of the test file that builds the controller
	// Main, if not nil, is the pod in which the package's own main function runs. No binding is
	// needed then.
	Main    *lockstep.Pod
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
	//
	// Deprecated: Only vmreplay itself is meant to use this name.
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

	isolate     bool
	pod         string        // path of the file with Config.Main
	main        *lockstep.Pod // Config.Main, unless a pack's binding runs it
	builder     *builder
	environment environment
	remotes     map[string]*lockstep.Remote // the child processes of each patch set
	others      []*companion
	sourcesOnce sync.Once
	sources     []string // directories to search for CRDs; see searchDirs
}

// Open checks everything that can be checked without compiling: the source tree and the binding
// exist, patches that name an upstream commit match it, and the series applies both in one git
// apply and patch by patch.
func Open(c Config) (*Subject, error) {
	tree := c.Tree
	tree.cacheDir = c.Cache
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
	s := &Subject{isolate: c.Isolate, remotes: map[string]*lockstep.Remote{}}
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
	stored, err := openCache(c.Cache)
	if err != nil {
		return nil, err
	}
	stored.progress = c.Progress
	if c.Main != nil {
		text, err := lockstep.MarshalPod(*c.Main)
		if err != nil {
			return nil, err
		}
		if s.pod, err = stored.file("pod.json", text); err != nil {
			return nil, err
		}
	}
	if p := operator.ProfileOf(c.Tree.Dir); p == nil || !p.Runs(c.Tree.Package) {
		s.main = c.Main
	}
	env, err := tree.environment()
	if err != nil {
		return nil, err
	}
	key, err := settingsKey(&tree, bound, env)
	if err != nil {
		return nil, err
	}
	s.builder = &builder{tree: &tree, binding: bound, cache: stored, key: key, sources: sync.OnceValues(tree.sources)}
	s.builder.inputs = sync.OnceValues(func() (inputs, error) { return tree.listInputs(bound) })
	if c.Debug != nil {
		s.builder.tree.debug = &debugBuild{Debug: *c.Debug}
		s.builder.key += fmt.Sprintf(" debug %q %q", tree.Dir, bound.path) // the binary holds these paths
	}
	s.environment = s.newEnvironment(&c)
	if c.PlainGo && s.runsMain() {
		return nil, errors.New("--plain-go: a program's own main function runs only with the patched Go runtime: remove the flag, or write a binding that starts the controllers (see: vmreplay bind)")
	}
	if c.PlainGo {
		return s, nil
	}
	return s, s.patchRuntime(env)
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
		if errors.Is(err, errPatchedRuntime) {
			if err = s.fallBackToPlainGo(err); err == nil {
				binary, made, err = s.build(set)
			}
		}
		if err != nil {
			return err
		}
		if made {
			s.Built++
		}
		remote := &lockstep.Remote{
			Isolate: s.isolate, Once: s.builder.binding.runsMain, Seeded: s.builder.runtimeFiles != nil,
			Command: func() *exec.Cmd { return s.command(binary) },
		}
		if s.builder.tree.debug != nil && !s.runsMain() { // what a main function prints becomes its log
			remote.Output = s.builder.tree.debug.Output
		}
		if _, err := remote.Programs(); err != nil {
			return fmt.Errorf("patch set %s: the test binary of %s does not run: %w", set.Name, s.builder.tree.Package, err)
		}
		s.remotes[set.Name] = remote
	}
	return nil
}

// build returns the binary for a patch set, and whether it had to be built.
func (s *Subject) build(set Set) (binary string, made bool, err error) {
	if debug := s.builder.tree.debug; debug != nil {
		if debug.patched, err = apply(s.builder.tree.Dir, set.patches(s.Patches)); err != nil {
			return "", false, err
		}
	}
	return s.builder.build(set, s.Patches)
}

// command returns the command that starts a child in its package's directory, as go test does.
func (s *Subject) command(binary string) *exec.Cmd {
	cmd := exec.Command(binary, "-test.run=^"+s.builder.binding.test+"$", "-test.timeout=0")
	cmd.Dir = s.builder.tree.packageDir()
	s.environment.apply(cmd)
	if s.pod != "" {
		cmd.Env = append(cmd.Environ(), lockstep.EnvPod+"="+s.pod)
	}
	if s.builder.tree.debug != nil {
		cmd.Env = append(cmd.Environ(), lockstep.EnvVisits+"=1")
	}
	return cmd
}

// Source returns a key for the source tree's contents and its program's pod. Subjects with equal
// Source behave the same.
func (s *Subject) Source() string {
	if s.builder.tree.isBundled() {
		return s.builder.key + s.builder.tree.Dir + s.pod // an unpacked bundle never changes
	}
	in, _ := s.builder.inputs() // Build reports this error
	return s.builder.key + in.digest + s.pod
}

// Module returns the directory of the controller's module.
func (s *Subject) Module() string { return s.builder.tree.moduleDir() }

// Close stops the child processes.
func (s *Subject) Close() {
	for _, r := range s.remotes {
		r.Close()
	}
	for _, o := range s.others {
		o.Close()
	}
	s.builder.cache.release()
}
