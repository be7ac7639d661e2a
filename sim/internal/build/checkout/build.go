package checkout

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/build/binding"
	"github.com/vmreplay/vmreplay/sim/internal/build/cache"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// A BuildError means that a source tree does not compile. Its field Tree is the tree's name if the run has several source trees.
type BuildError = build.CompileError

// Debug configures a build for a debugger. The tree's own packages are compiled without
// optimization, with debug information and with absolute paths. Its dependencies come from the build
// cache, as in a normal build. The children report protocol.Visit messages.
type Debug struct {
	// Output receives what the programs of a binding print. It may be nil.
	Output io.Writer
}

// loadBinding reads the binding file, or generates a binding if c.Main is set.
func (c *Config) loadBinding() (*binding.BindingFile, error) {
	if c.Main != nil {
		if p := operator.ProfileOf(c.Tree.Dir); p != nil && p.Binding != "" && p.Runs(c.Tree.Package) { // the pack adds its fakes
			return binding.Parse(binding.MainName, p.BindingFor(c.Tree.Dir))
		}
		return binding.ForMain(discover.ProgramName)
	}
	text, err := os.ReadFile(c.Binding)
	if err == nil && bytes.Contains(text, []byte("\n{{- if has ")) { // a built-in binding template, which supports several releases
		text, err = Fit(c.Tree, string(text))
	}
	if err != nil {
		return nil, fmt.Errorf("--binding: %w", err)
	}
	return binding.Parse(c.Binding, text)
}

// openBuilder sets s.cache, and also s.binaries unless a bundle has the binary.
func (s *Subject) openBuilder(c *Config) (err error) {
	if s.tree.isBundled() {
		s.cache, err = cache.Open(c.Cache)
		return err
	}
	tool, err := s.tree.goTool(c.Cache)
	if err != nil {
		return err
	}
	newBuilder := build.New
	if c.PlainGo {
		newBuilder = build.NewStock
	}
	builder, err := newBuilder(tool, c.Progress)
	if err != nil {
		return err
	}
	s.cache = builder.Cache
	var handlers []binding.HandlerFile
	for _, h := range s.tree.Handlers {
		handlers = append(handlers, binding.HandlerFile(h))
	}
	s.binaries, err = builder.Operator(s.binding, handlers, c.Debug != nil)
	if err != nil {
		return err
	}
	if unpatchable := builder.CheckUntestedGo(); unpatchable != nil {
		return s.fallBackToStockGo(unpatchable)
	}
	return nil
}

// fallBackToStockGo builds a binding without the patches from now on, and sets Warning. A main function cannot do without
// the patches, so it gets the error back.
func (s *Subject) fallBackToStockGo(why *build.PatchError) error {
	if s.binding.RunsMain {
		return why
	}
	s.binaries.Builder.UseStockGo()
	s.Warning = why.StockGoWarning()
	return nil
}

// isPatched reports whether the subject's binaries have the patched runtime, as that of a bundle always has.
func (s *Subject) isPatched() bool { return s.binaries == nil || s.binaries.Builder.IsPatched() }

// build returns the binary for a patch set, and whether it had to be built.
func (s *Subject) build(set Set) (binary string, made bool, err error) {
	if s.binaries == nil {
		return s.bundledBinary(set)
	}
	variant := ""
	if set.Name != None {
		variant = ", patch set " + set.Name
	}
	changes, err := s.changesOf(set)
	if err == nil {
		s.wired[set.Name] = s.wire(set, changes)
		binary, made, err = s.binaries.Binary(changes, s.wired[set.Name].wires, variant)
	}
	if unpatchable, isPatchError := errors.AsType[*build.PatchError](err); isPatchError {
		if err := s.fallBackToStockGo(unpatchable); err != nil {
			return "", false, err
		}
		return s.build(set)
	}
	if err == nil || diskcache.IsFull(err) { // a full disk is not the fault of the tree
		return binary, made, err
	}
	return "", false, build.NewCompileError(fmt.Errorf("patch set %s: %w", set.Name, s.explainPackBinding(err)))
}

// changesOf returns the files that the patches of a set change.
func (s *Subject) changesOf(set Set) (build.ChangedFiles, error) {
	if known := s.changes[set.id()]; known != nil {
		return known, nil
	}
	patched, err := apply(s.tree.Dir, set.patches(s.Patches))
	if err != nil {
		return nil, err
	}
	changes := build.ChangedFiles{}
	for _, file := range patched {
		changes[file.path] = file.content
		if file.deleted {
			changes[file.path] = nil
		}
	}
	s.changes[set.id()] = changes
	return changes, nil
}

// explainPackBinding adds to compiler messages about a binding that a pack has supplied, which the user has never seen.
func (s *Subject) explainPackBinding(err error) error {
	p := operator.ProfileOf(s.tree.Dir)
	if p == nil || p.Binding == "" || s.binding.Path != binding.MainName || !strings.Contains(err.Error(), binding.MainName+":") {
		return err
	}
	return fmt.Errorf("%w\n%s is the binding of the pack for %s, which expects packages or functions that this revision lacks: "+
		"check out a revision that docs/reference lists, or pass your own binding with --package and --binding", err, binding.MainName, p.Product)
}
