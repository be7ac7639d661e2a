package execute

import (
	"cmp"
	"context"
	"os"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// kubernetesFor chooses the version of an API server that the suite starts.
func kubernetesFor(c *suite.Invocation, s *wire.Server) kubeversion.VersionChoice {
	if c.Kubernetes.HasSource() {
		return c.Kubernetes
	}
	hints := kubeversion.EnvtestHints{Args: s.Flags, DownloadVersion: s.DownloadVersion, Binary: s.Binary, Env: c.Env, Dir: cmp.Or(c.Module.Dir, c.Dir, ".")}
	if c.Env == nil {
		hints.Env = os.Environ()
	}
	return kubeversion.Infer(hints)
}

// recordKubernetes adds the version of a new API server to the result.
func (d *driver) recordKubernetes(choice kubeversion.VersionChoice) {
	r := &d.progress.SuiteResult
	switch {
	case d.created == 0:
		r.Kubernetes = choice
	case choice.Version != r.Kubernetes.Version && !slices.Contains(r.OtherKubernetes, choice):
		r.OtherKubernetes = append(r.OtherKubernetes, choice)
	}
}

// programOf returns the program of a fake, which runs with the feature gates of its cluster. With newer gates, a controller
// would keep writing a field that the API server drops, such as a Deployment's terminatingReplicas.
func (d *driver) programOf(fake fakekit.Definition) agent.Program {
	return func(ctx context.Context, env *agent.Env) error {
		release, _ := d.releases.Load(env.Process())
		defer release.(emulation.Release).Enter(ctx)()
		return fake.Run(ctx, simulator.RESTConfig(env), d.Seed)
	}
}
