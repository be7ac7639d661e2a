package gotest

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/binding"
	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/suite/inventory"
)

// This file lets ordinary tests and go vet use the packages that are compiled for the suites. Stock Go would compile every
// dependency a second time, because each depends on the patched runtime.

// profileFlags make go test write a profile, and keep the binary for it.
var profileFlags = strings.Fields("cpuprofile memprofile blockprofile mutexprofile")

// sharesPackages reports whether the packages outside the simulation are built like suites.
func (p *process) sharesPackages(g goArgs, s selection) bool {
	switch {
	case len(s.ordinary)+len(s.onRealEnvtest)+len(s.untested) == 0:
		return false
	case g.hasAny("bench", "fuzz", "trace"), g.hasAny(profileFlags...): // measurements need Go's own runtime and optimizations
		return false
	case g.hasAny("overlay"): // the go command takes only one
		return false
	case s.otherImports[binding.SimPrefix+"lockstep"]: // the child processes of such tests would turn the patches on
		return false
	case g.hasAny("c", "o") && (!p.isWrapped || g.hasAny("gcflags")): // the binary is for the user or a debugger
		return false
	case testsPatchedDependency(s): // the patched copy of a downloaded module has no test files
		return false
	}
	return len(s.suites) > 0 || p.moduleHasSuites(g)
}

// testsPatchedDependency reports whether tests outside the simulation belong to a patched module other than the current one,
// as in vmreplay test k8s.io/client-go/util/workqueue.
func testsPatchedDependency(s selection) bool {
	here, _ := os.Getwd() // go list has worked in it
	current := moduleOf(here).Path
	for _, importPath := range slices.Concat(s.ordinary, s.onRealEnvtest) {
		for _, library := range libraries.Patches {
			if library.Module != current && strings.HasPrefix(importPath+"/", library.Module+"/") {
				return true
			}
		}
	}
	return false
}

// moduleHasSuites reports whether another command may build a suite of the current module, as in a Makefile with two targets.
func (p *process) moduleHasSuites(g goArgs) bool {
	here, _ := os.Getwd() // go list has worked in it
	module := moduleOf(here)
	if module.Path == "" {
		return false
	}
	simulated := p.session.Scope
	binaries := inventory.Read(module.Dir, g.tags(), inventory.IsOutsideWildcards).Binaries()
	return slices.ContainsFunc(binaries, func(b *inventory.TestBinary) bool {
		dir := filepath.Join(module.Dir, b.Dir)
		if b.IsEndToEnd() || MatchesAny(simulated.RealEnvtest, dir) {
			return false
		}
		return b.IsSuite() || simulated.All || MatchesAny(simulated.Listed, dir)
	})
}

// ordinaryBuild returns the build for the packages outside the simulation. That is stock Go if they cannot share the
// suites' packages, for example because a required patch does not fit. The suites report such an error.
func (p *process) ordinaryBuild(ctx context.Context, g goArgs, s selection) *goBuild {
	if !p.sharesPackages(g, s) {
		return stockBuild(g)
	}
	tests := testsToBuild(g, s.otherImports, "the packages outside the simulation")
	tests.RunsOutside = true
	tests.VetFlag = g.vetFlag()
	shared, err := p.patchedBuild(ctx, g, tests, os.DevNull)
	if err != nil {
		return stockBuild(g)
	}
	// The tests would inherit these variables. With GOROOT, the program is already that of the selected toolchain.
	shared.env = slices.DeleteFunc(shared.env, isVariable("GOGC"))
	if slices.ContainsFunc(shared.env, isVariable("GOROOT")) {
		shared.env = slices.DeleteFunc(shared.env, isVariable("GOTOOLCHAIN"))
	}
	if slices.ContainsFunc(shared.env, isVariable("GOTOOLCHAIN")) { // go test would select another toolchain than the builder
		shared.done()
		return stockBuild(g)
	}
	return shared
}

// goVet runs the go vet of the user's command, which compiles all dependencies too. Kubebuilder's make test has one.
func (p *process) goVet(ctx context.Context, args []string) (int, error) {
	g := parseGoArgs(args).withDefaults(goEnv(ctx, "GOFLAGS"))
	vetted := p.vetBuild(ctx, g)
	defer vetted.done()
	if vetted.builder == nil {
		return p.wait(ctx, p.command("go", append([]string{"vet"}, args...)...))
	}
	return p.wait(ctx, p.goCommand(vetted, "vet", args))
}

func (p *process) vetBuild(ctx context.Context, g goArgs) *goBuild {
	if len(g.rest) > 0 { // only vet knows its own flags, and so which words are packages
		return stockBuild(g)
	}
	quiet := &process{session: p.session, env: p.env}
	all, err := quiet.listWithDeps(ctx, slices.Concat(g.only(loadFlags...), g.only("race")), g.packages)
	if err != nil { // go vet reports it
		return stockBuild(g)
	}
	s := classify(all, p.session.Scope, g.tags())
	s.ordinary = append(s.ordinary, s.suites...)
	for importPath := range s.suiteImports {
		s.addOtherImports(importPath)
	}
	g = g.with("vet", "off") // go vet has other checks than go test, and shares no result with it
	return p.ordinaryBuild(ctx, g, s)
}
