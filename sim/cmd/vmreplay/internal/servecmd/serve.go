package servecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/loopback"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// The values of --time.
const (
	timeRunning = "running"
	timeStill   = "still"
)

// serveFlags select the cluster to serve, and how to serve it.
type serveFlags struct {
	source                     scenariofiles.CodeSource
	scenario, time, kubeconfig string
	at, length                 time.Duration
	port                       int
	bare, isolate              bool
	command                    []string
	clusterArgs                []string // the flags that make another process build the same cluster
}

const serveHelp = `serve runs the simulated cluster as an HTTPS API server on 127.0.0.1 and writes a
kubeconfig for it. It does not authenticate clients or enforce RBAC.

Without a command it runs until Ctrl-C. With a command it sets KUBECONFIG for it
and exits with the command's exit code. Under go test, each envtest.Environment
gets its own cluster, so envtest suites run unchanged and in parallel, without
kube-apiserver and etcd. Add --isolate if a script or make starts the tests.

The default cluster has three nodes, a scheduler, kubelets and Kubernetes'
controllers. --bare leaves only the API server, as in envtest. --scenario uses
a scenario's objects and fakes and plays its timeline; its controllers, schedule
and checks are left out, so start your controller with the kubeconfig.`

// Command returns vmreplay serve.
func Command(a *cli.App) *cobra.Command {
	var f serveFlags
	c := &cobra.Command{
		Use:   "serve [--crds DIR] [--scenario FILE] [-- COMMAND...]",
		Short: "serve the simulated cluster to kubectl, k9s or a test suite",
		Long:  serveHelp,
		Example: `  vmreplay serve --crds config/crd/bases
  vmreplay serve --bare -- go test ./internal/...
  vmreplay serve --bare --isolate -- make test
  vmreplay serve --scenario scenarios/ovn/target-pod-not-created.yaml --at 5s --time still`,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 0 && c.ArgsLenAtDash() != 0 {
				return fmt.Errorf("expected -- before a command, found %q", args[0])
			}
			f.command, f.clusterArgs = args, clusterArgs(c.Flags())
			if !c.Flags().Changed("isolate") {
				f.isolate = RunsGoTests(args)
			}
			return serveCluster(c.Context(), a, &f)
		},
	}
	f.clusterFlags(c.Flags())
	f.source.Deprecations = &a.Deprecations
	c.Flags().BoolVar(&f.isolate, "isolate", false, "give each envtest.Environment of the command its own cluster (default: true for go test, ginkgo and gotestsum)")
	c.Flags().DurationVar(&f.length, "for", 0, "stop after this duration (default: run until Ctrl-C)")
	c.Flags().IntVar(&f.port, "port", 0, "the port to listen on (default: any free port)")
	c.Flags().StringVar(&f.kubeconfig, "kubeconfig", "", "write the kubeconfig to this file and remove it on exit; - prints it (default: a temporary file)")
	cmdline.CompleteWords(c, "time", timeRunning, timeStill)
	c.AddCommand(fakeBinaryCommand())
	return c
}

// clusterFlags registers the flags that determine the contents of the cluster.
func (f *serveFlags) clusterFlags(flags *pflag.FlagSet) {
	cli.CrdFlag(flags, &f.source)
	flags.BoolVar(&f.bare, "bare", false, "serve only an API server, as envtest does: no nodes and no controllers")
	flags.StringVar(&f.scenario, "scenario", "", "serve the cluster of this scenario file")
	flags.StringVar(&f.time, "time", timeRunning, "running: time follows the wall clock; still: time is frozen, so only your writes change the cluster")
	flags.DurationVar(&f.at, "at", 0, "fast-forward the cluster to this virtual time before serving it")
}

func serveCluster(ctx context.Context, a *cli.App, f *serveFlags) error {
	switch {
	case f.time != timeRunning && f.time != timeStill:
		return scenariofiles.UnknownValue("--time", "mode", f.time, []string{timeRunning, timeStill})
	case f.length < 0:
		return fmt.Errorf("--for: expected a duration such as 30s, found %s", f.length)
	case len(f.command) > 0 && f.kubeconfig == "-":
		return errors.New("--kubeconfig -: the command needs a file: name one, or leave out --kubeconfig")
	case len(f.command) == 0 && f.isolate:
		return errors.New("--isolate: expected a command after --, found none")
	}
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	if f.length > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, f.length)
		defer cancel()
	}
	cli.SetMaxProcs(2)
	live, err := f.cluster()
	if err != nil {
		return err
	}
	server, err := loopback.Listen(live, f.port)
	if err != nil {
		return fmt.Errorf("--port %d: %w", f.port, err)
	}
	defer server.Close()
	file, remove, err := writeKubeconfig(a, server, f.kubeconfig)
	if err != nil {
		return err
	}
	defer remove()
	ended := make(chan error, 1)
	switch {
	case len(f.command) > 0:
		go func() { ended <- runAgainstCluster(ctx, a, file, f); stop() }()
	case file != "":
		fmt.Fprintf(a.Out, "Serving the cluster at %s until Ctrl-C. In another terminal:\n  export KUBECONFIG=%s\n  kubectl get nodes\n", server.URL(), file)
	}
	if f.time == timeRunning {
		live.Run(ctx)
	}
	<-ctx.Done()
	if len(f.command) > 0 {
		return <-ended
	}
	return nil
}

// cluster builds the cluster to serve.
func (f *serveFlags) cluster() (*simulator.Live, error) {
	scenario, err := f.loadScenario()
	if err != nil {
		return nil, err
	}
	return simulator.NewLive(scenario, f.at, simulator.Options{Seed: 1})
}

// loadScenario returns the scenario whose cluster is served.
func (f *serveFlags) loadScenario() (*run.LoadedScenario, error) {
	m, err := f.source.Simulator()
	if err != nil {
		return nil, err
	}
	switch {
	case f.scenario != "" && f.bare:
		return nil, errors.New("--bare and --scenario both define the contents of the cluster: use one of them")
	case f.bare:
		return m.Compile(&scenario.Scenario{})
	case f.scenario == "":
		return m.Compile(defaultCluster())
	}
	scenarios, err := f.source.Deprecations.Load(m, f.scenario)
	if err != nil {
		return nil, err
	}
	if len(scenarios) != 1 {
		return nil, fmt.Errorf("--scenario %s: serve takes one scenario, found %d: name a single file", f.scenario, len(scenarios))
	}
	return scenarios[0], nil
}

// defaultCluster returns a scenario with the nodes and system components of a new cluster.
func defaultCluster() *scenario.Scenario {
	fakes, objects := cluster.Working()
	s := &scenario.Scenario{Given: scenario.Given{Fakes: fakes}}
	for _, content := range objects {
		s.Given.Objects = append(s.Given.Objects, scenario.Object{Content: content})
	}
	return s
}

// writeKubeconfig writes the kubeconfig to file, to a temporary file if file is empty, or to
// standard output if file is "-". The caller must call remove when the server stops.
func writeKubeconfig(a *cli.App, server *loopback.Server, file string) (written string, remove func(), err error) {
	config, err := server.Kubeconfig()
	if err != nil {
		return "", nil, err
	}
	if file == "-" {
		_, err := a.Out.Write(config)
		return "", func() {}, err
	}
	dir := ""
	if file == "" {
		if dir, err = os.MkdirTemp("", "vmreplay"); err != nil {
			return "", nil, err
		}
		file = filepath.Join(dir, "kubeconfig")
	}
	if file, err = filepath.Abs(file); err != nil {
		return "", nil, err
	}
	if err := wholefile.Create(file, config); err != nil {
		return "", nil, fmt.Errorf("--kubeconfig: %w", err)
	}
	return file, func() { os.RemoveAll(cmp.Or(dir, file)) }, nil
}
