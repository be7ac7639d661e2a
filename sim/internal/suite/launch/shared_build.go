package launch

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/copies"
	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/inventory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/child"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
)

// This file lets ordinary tests and go vet use the packages that are compiled for the suites. Stock Go would compile every
// dependency a second time, because each depends on the patched runtime.

// sharesPackages reports whether the packages outside the simulation are built like suites.
func (p *process) sharesPackages(g goargs.GoTestArgs, s packages.PackageSelection) bool {
	switch {
	case len(s.Ordinary)+len(s.OnRealEnvtest)+len(s.Untested) == 0:
		return false
	case g.HasAny("bench", "fuzz", "trace"), g.HasAny(goargs.ProfileFlags...): // measurements need Go's own runtime and optimizations
		return false
	case g.HasAny("overlay"): // the go command takes only one
		return false
	case s.OtherImports[copies.Agent+"/bubble"]: // the child processes of such tests would turn the patches on
		return false
	case g.HasAny("c", "o") && p.buildsForUser(g):
		return false
	case testsPatchedDependency(s): // the patched copy of a downloaded module has no test files
		return false
	}
	return len(s.Suites) > 0 || p.moduleHasSuites(g)
}

// buildsForUser reports whether the binaries of a command are for the user or a debugger, and not for a runner such as ginkgo.
func (p *process) buildsForUser(g goargs.GoTestArgs) bool { return !p.isWrapped || g.HasAny("gcflags") }

// testsPatchedDependency reports whether tests outside the simulation belong to a patched module other than the current one,
// as in vmreplay test k8s.io/client-go/util/workqueue.
func testsPatchedDependency(s packages.PackageSelection) bool {
	here, _ := os.Getwd() // go list has worked in it
	current := suite.ModuleOf(here).Path
	for _, importPath := range slices.Concat(s.Ordinary, s.OnRealEnvtest) {
		for _, library := range libraries.Patches {
			if library.Module != current && strings.HasPrefix(importPath+"/", library.Module+"/") {
				return true
			}
		}
	}
	return false
}

// moduleHasSuites reports whether another command may build a suite of the current module, as in a Makefile with two targets.
func (p *process) moduleHasSuites(g goargs.GoTestArgs) bool {
	here, _ := os.Getwd() // go list has worked in it
	module := suite.ModuleOf(here)
	if module.Path == "" {
		return false
	}
	simulated := p.session.Scope
	binaries := inventory.Read(module.Dir, g.Tags(), inventory.IsOutsideWildcards).Binaries()
	return slices.ContainsFunc(binaries, func(b *inventory.TestBinary) bool {
		dir := filepath.Join(module.Dir, b.Dir)
		if b.IsEndToEnd() || packages.MatchesAny(simulated.RealEnvtest, dir) {
			return false
		}
		return b.IsSuite() || simulated.All || packages.MatchesAny(simulated.Listed, dir)
	})
}

// ordinaryBuild returns the build for the packages outside the simulation. That is stock Go if they cannot share the
// suites' packages, for example because a required patch does not fit. The suites report such an error.
func (p *process) ordinaryBuild(ctx context.Context, g goargs.GoTestArgs, s packages.PackageSelection) (*goBuild, error) {
	if shared := p.sharedBuild(ctx, g, s); shared != nil {
		return shared, nil
	}
	return p.withObserver(stockBuild(g))
}

// sharedBuild returns the build that shares the suites' packages, or nil.
func (p *process) sharedBuild(ctx context.Context, g goargs.GoTestArgs, s packages.PackageSelection) *goBuild {
	if !p.sharesPackages(g, s) {
		return nil
	}
	tests := testsToBuild(g, s.OtherImports, "the packages outside the simulation")
	tests.Files = p.observed
	tests.RunsOutside = true
	tests.VetFlag = g.VetFlag()
	shared, err := p.patchedBuild(ctx, g, tests, os.DevNull)
	if err != nil {
		return nil
	}
	// The tests would inherit these variables. With GOROOT, the program is already that of the selected toolchain.
	shared.env = slices.DeleteFunc(shared.env, isVariable("GOGC"))
	if slices.ContainsFunc(shared.env, isVariable("GOROOT")) {
		shared.env = slices.DeleteFunc(shared.env, isVariable("GOTOOLCHAIN"))
	}
	if slices.ContainsFunc(shared.env, isVariable("GOTOOLCHAIN")) { // go test would select another toolchain than the builder
		shared.done()
		return nil
	}
	return shared
}

// goVet runs the go vet of the user's command, which compiles all dependencies too. Kubebuilder's make test has one.
func (p *process) goVet(ctx context.Context, args []string) (int, error) {
	g := goargs.Parse(args).WithDefaults(child.GoEnv(ctx, "GOFLAGS"))
	vetted := p.vetBuild(ctx, g)
	defer vetted.done()
	if vetted.builder == nil {
		return p.Wait(ctx, p.Command("go", append([]string{"vet"}, args...)...))
	}
	return p.Wait(ctx, p.goCommand(vetted, "vet", args))
}

func (p *process) vetBuild(ctx context.Context, g goargs.GoTestArgs) *goBuild {
	if len(g.Rest) > 0 { // only vet knows its own flags, and so which words are packages
		return stockBuild(g)
	}
	all, err := p.lister().Quiet().ListWithDeps(ctx, slices.Concat(g.Only(goargs.LoadFlags...), g.Only("race")), g.Packages)
	if err != nil { // go vet reports it
		return stockBuild(g)
	}
	s := packages.Classify(all, p.session.Scope, g.Tags())
	s.Ordinary = append(s.Ordinary, s.Suites...)
	for importPath := range s.SuiteImports {
		s.AddOtherImports(importPath)
	}
	g = g.With("vet", "off") // go vet has other checks than go test, and shares no result with it
	return cmp.Or(p.sharedBuild(ctx, g, s), stockBuild(g))
}
