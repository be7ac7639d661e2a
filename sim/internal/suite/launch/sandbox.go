package launch

import (
	"cmp"
	"context"
	"os"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/child"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A Sandbox lets another command build and run test binaries without go test.
type Sandbox struct {
	// Kubernetes is the version of every API server. If it has no source, each has the version that its suite asks envtest for.
	Kubernetes kubeversion.VersionChoice
	// Dir is a temporary folder, which the caller removes.
	Dir string
	// Env leads to no cluster and to no container runtime.
	Env []string
	// Tags are the build tags in GOFLAGS.
	Tags []string

	realEnvtest []string
}

// NewSandbox returns a sandbox in dir for the tests of a module, with the user's variables.
func NewSandbox(ctx context.Context, dir, module string, user []string) (s *Sandbox, err error) {
	session.SilenceLibraries()
	s = &Sandbox{Dir: dir, Tags: goargs.Parse(nil).WithDefaults(child.GoEnv(ctx, "GOFLAGS")).Tags()}
	settings, err := packages.ReadSettings(module, "")
	if err != nil {
		return nil, err
	}
	s.realEnvtest = settings.RealEnvtest
	s.Kubernetes = settings.Kubernetes
	if !s.Kubernetes.HasSource() { // the tests do not get the user's KUBEBUILDER_ASSETS, whose name may have the version
		inferred := kubeversion.Infer(kubeversion.EnvtestHints{Env: user, Dir: module})
		if inferred.Source == kubeversion.FromAssets {
			s.Kubernetes = inferred
		}
	}
	s.Env, err = session.WithoutCluster(user, dir)
	assets := filepath.Join(dir, wire.StandInAssets)
	s.Env = append(s.Env, session.EnvAssets+"="+assets)
	s.Env = append(s.Env, suite.NoContainerRuntime...)
	return s, cmp.Or(err, os.MkdirAll(assets, 0o700), session.WriteAssets(assets))
}

// OnRealEnvtest reports whether vmreplay.yaml keeps the package in a folder out of the simulation.
func (s *Sandbox) OnRealEnvtest(dir string) bool { return packages.MatchesAny(s.realEnvtest, dir) }

// Build returns the test binary of a package. files replaces files by their absolute paths, and title names a slow build
// for the user. The cache keeps the last binary for each key.
func (s *Sandbox) Build(checkout gocmd.Options, files map[string][]byte, title, key string) (binary string, _ error) {
	library, err := suite.Library()
	if err != nil {
		return "", err
	}
	builder, err := build.Open(checkout)
	if err != nil {
		return "", err
	}
	tests := build.SuiteTests{Packages: []string{"."}, Flags: []string{"-race=false"}, Library: library, Files: files, Title: title}
	own, err := os.MkdirTemp(s.Dir, "binary")
	if err != nil {
		return "", err
	}
	const name = "suite.test"
	binary = filepath.Join(own, name)
	cached, release := binariesFolder(goargs.Parse(checkout.Flags), []string{key})
	if cached == "" {
		return binary, builder.Suite(tests, binary)
	}
	defer release()
	if err := builder.Suite(tests, filepath.Join(cached, name)); err != nil {
		return "", err
	}
	return binary, session.LinkOrCopy(filepath.Join(cached, name), binary)
}
