package tree

import (
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"sync"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// Config says what a Subject consists of.
type Config struct {
	Tree    Tree
	Binding string // path of the binding
	// Main, if it is not nil, is the pod in which the package's own main function runs; it
	// needs no binding.
	Main    *lockstep.Pod
	Patches string   // pattern of the patches' paths; empty means none
	Kinds   []string // of patch sets; empty means all kinds
	// Isolate gives each run a process of its own.
	Isolate bool
	// PlainGo builds with the Go that is installed, and not with a changed one whose
	// runs repeat.
	PlainGo bool
	// Cache is a folder for binaries; empty means one in the user's cache.
	Cache string
	// Progress is told of what takes long; nil means that nobody wants to know.
	Progress io.Writer
}

// A Subject is a controller in its own tree under each of some sets of patches.
type Subject struct {
	Patches []Patch
	Sets    []Set
	// Built is how many binaries had to be made.
	Built int
	// Warning says why runs may differ from time to time; it is empty if they should not.
	Warning string

	isolate bool
	pod     string // the file with it, of a program that the binding has none for
	builder *builder
	remotes map[string]*lockstep.Remote // by set
	others  []*companion
	looked  sync.Once
	sources []string // see folders
}

// Open checks everything that can be checked before a compiler is asked: the tree
// and the binding are there, patches that name an upstream commit are copies of
// it, and the series applies, in one git apply and patch by patch.
func Open(c Config) (*Subject, error) {
	tree := c.Tree
	if tree.Progress == nil {
		tree.Progress = c.Progress
	}
	if err := tree.check(); err != nil {
		return nil, err
	}
	bound, err := c.bind()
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
	env, err := tree.environment()
	if err != nil {
		return nil, err
	}
	key, err := treeKey(&tree, bound, env)
	if err != nil {
		return nil, err
	}
	s.builder = &builder{tree: &tree, binding: bound, cache: stored, key: key, sources: sync.OnceValues(tree.sources)}
	if c.PlainGo && s.runsMain() {
		return nil, errors.New("--plain-go: a program's own main function runs only with the changed Go: leave the flag out, or write a binding that starts the controllers (see: vmreplay bind)")
	}
	if c.PlainGo {
		return s, nil
	}
	return s, s.changeGo(env)
}

func (s *Subject) checkPatches(tree *Tree) error {
	for _, p := range s.Patches {
		if err := p.CheckUpstream(); err != nil {
			return err
		}
	}
	if err := tryPatches(tree.Dir, s.Patches); err != nil {
		return fmt.Errorf("the series does not apply: %w", err)
	}
	if _, err := apply(tree.Dir, s.Patches); err != nil {
		return fmt.Errorf("patch set %s: %w", All, err)
	}
	return nil
}

// Set returns the set of a name, and adds it to Sets if it is not there.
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

// Build makes the binaries of some sets, or finds them in the cache, and starts
// each. It fails where one does not compile or does not start.
func (s *Subject) Build(sets []Set) error {
	for _, set := range sets {
		if s.remotes[set.Name] != nil {
			continue
		}
		binary, made, err := s.builder.build(set, s.Patches)
		if errors.Is(err, errChangedGo) {
			if err = s.keepGo(err); err == nil {
				binary, made, err = s.builder.build(set, s.Patches)
			}
		}
		if err != nil {
			return err
		}
		if made {
			s.Built++
		}
		remote := &lockstep.Remote{Isolate: s.isolate, Once: s.builder.binding.alone, Command: func() *exec.Cmd { return s.command(binary) }}
		if _, err := remote.Programs(); err != nil {
			return fmt.Errorf("patch set %s: the test binary of %s does not run: %w", set.Name, s.builder.tree.Package, err)
		}
		s.remotes[set.Name] = remote
	}
	return nil
}

// command starts a child in the folder of its package, as go test does.
func (s *Subject) command(binary string) *exec.Cmd {
	cmd := exec.Command(binary, "-test.run=^"+s.builder.binding.test+"$", "-test.timeout=0")
	cmd.Dir = s.builder.tree.packageDir()
	if s.pod != "" {
		cmd.Env = append(cmd.Environ(), lockstep.EnvPod+"="+s.pod)
	}
	return cmd
}

// Source names the state of the tree, and the pod that its program is given: two that are equal
// do the same.
func (s *Subject) Source() string { return s.builder.key + s.pod }

// Module is the folder of the module that the controller is in.
func (s *Subject) Module() string { return s.builder.tree.moduleDir() }

// Close ends the child processes.
func (s *Subject) Close() {
	for _, r := range s.remotes {
		r.Close()
	}
	for _, o := range s.others {
		o.Close()
	}
}
