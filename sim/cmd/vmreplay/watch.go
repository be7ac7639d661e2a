package main

import (
	"fmt"
	"net"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
)

func watchCommand(a *cli.App) *cobra.Command {
	w := command.ScenarioWatcher{
		Runner: replay.PlanRunner{T: a.T}, OnError: a.Fail,
		OnListen: func(address net.Addr) error {
			_, err := fmt.Fprintf(a.Out, "the report is at http://%s/\n", address)
			return err
		},
		OnReplay: func(fresh, total, unexpected int) {
			fmt.Fprintf(a.Out, "replayed %d of %d runs: %d as expected, %d unexpected\n", fresh, total, total-unexpected, unexpected)
		},
	}
	var listen string
	c := &cobra.Command{
		Use:   "watch PATH...",
		Short: "replay scenarios whenever their files change, and show the report in a browser",
		Long: `watch replays the scenarios and serves the report on a loopback address. When a scenario,
one of its fixtures or its source tree changes, it replays that scenario, and an open
page reloads. An invalid or missing file is reported in the terminal and on the page
until it is fixed. Ctrl-C stops it with exit code 0.`,
		Example: `  vmreplay watch scenarios/ovn
  vmreplay watch scenarios/ovn/same-node.yaml --variant none --listen 127.0.0.1:8080`,
		Args: cmdline.AtLeastOne(cmdline.AScenario),
		RunE: func(_ *cobra.Command, paths []string) error {
			ctx, stop := a.UntilSignal() // first, so that whoever sees the listener can stop the command with exit code 0
			defer stop()
			a.OnSignal(cli.EndNormally)
			l, err := listenLocal(listen)
			if err != nil {
				return err
			}
			defer l.Close()
			w.Paths, w.Versions = paths, cli.Versions()
			return w.Watch(ctx, l)
		},
	}
	a.SelectionFlags(c.Flags(), &w.Selection, &w.Runner.Seed)
	a.TreeFlags(c, &w.Selection)
	c.Flags().StringVar(&listen, "listen", "127.0.0.1:0", "the loopback address to serve the report on; port 0 picks a free port")
	cmdline.CompleteSelection(c)
	takesScenarios(a, c, &w.Selection, runWithFindings, saved.Scenarios)
	return c
}

// listenLocal listens on a loopback address and refuses any other, because scenarios may contain
// private data.
func listenLocal(address string) (net.Listener, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, fmt.Errorf("--listen: expected host:port, found %q", address)
	}
	if ip := net.ParseIP(host); host != "localhost" && (ip == nil || !ip.IsLoopback()) {
		return nil, fmt.Errorf("--listen: expected a loopback address, such as 127.0.0.1:8080, found %q", address)
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("--listen: %w", err)
	}
	return l, nil
}
