package servecmd

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/envtest"
)

const fakeBinaryName = "fake-envtest-binary"

// RunsGoTests reports whether a command is go test or a well-known replacement for it.
func RunsGoTests(command []string) bool {
	isRunner := func(words []string) bool {
		return len(words) > 0 && slices.Contains([]string{"ginkgo", "gotestsum"}, filepath.Base(words[0]))
	}
	if len(command) < 2 || filepath.Base(command[0]) != "go" {
		return isRunner(command)
	}
	args := command[1:]
	switch {
	case args[0] == "-C" && len(args) > 2:
		args = args[2:]
	case strings.HasPrefix(args[0], "-C=") && len(args) > 1:
		args = args[1:]
	}
	return args[0] == "test" || args[0] == "tool" && isRunner(args[1:])
}

// clusterArgs returns the cluster flags that the user set, as command-line arguments.
func clusterArgs(set *pflag.FlagSet) (args []string) {
	var known pflag.FlagSet
	new(serveFlags).clusterFlags(&known)
	set.Visit(func(f *pflag.Flag) {
		if known.Lookup(f.Name) == nil {
			return
		}
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, value := range values {
			args = append(args, "--"+f.Name+"="+value)
		}
	})
	return args
}

// execIsolated runs the command with fake kube-apiserver and etcd binaries for envtest, and then
// prints the warnings and errors of those binaries.
func execIsolated(ctx context.Context, a *cli.App, f *serveFlags, env []string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	workDir, err := os.Getwd()
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "vmreplay-envtest")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	assets := envtest.Assets(dir)
	if err := assets.Write(slices.Concat([]string{self, "serve", fakeBinaryName, "--assets", dir, "--dir", workDir}, f.clusterArgs)); err != nil {
		return err
	}
	result := execCommand(ctx, a, f.command, append(env, assets.Env()...))
	messages, err := assets.Messages()
	if err != nil {
		messages = append(messages, err.Error())
	}
	for _, message := range messages {
		fmt.Fprintln(a.Err, "vmreplay serve:", message)
	}
	return result
}

// fakeBinaryCommand returns the hidden command that the fake kube-apiserver and etcd run.
func fakeBinaryCommand() *cobra.Command {
	var f serveFlags
	var assetsDir, workDir string
	c := &cobra.Command{
		Use:    fakeBinaryName + " NAME -- FLAGS...",
		Hidden: true,
		Args:   cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			assets := envtest.Assets(assetsDir)
			err := f.runFakeBinary(c.Context(), assets, workDir, args[0], args[1:])
			if err != nil {
				err = errors.Join(err, assets.Report(fmt.Sprintf("the fake %s failed: %v", args[0], err)))
			}
			return err
		},
	}
	f.clusterFlags(c.Flags())
	c.Flags().StringVar(&assetsDir, "assets", "", "the directory of the fake binaries")
	c.Flags().StringVar(&workDir, "dir", "", "the directory in which serve was started")
	return c
}

func (f *serveFlags) runFakeBinary(ctx context.Context, assets envtest.Assets, workDir, name string, args []string) error {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	defer stop()
	if name == envtest.Etcd {
		return assets.RunEtcd(ctx, args)
	}
	cli.SetMaxProcs(2)
	return assets.RunAPIServer(ctx, args, func() (http.Handler, error) {
		// go test runs in the package's directory, but paths in flags and the search for
		// vmreplay.yaml are relative to where serve was started.
		if err := os.Chdir(workDir); err != nil {
			return nil, err
		}
		live, err := f.cluster()
		if err != nil {
			return nil, err
		}
		if f.time == timeRunning {
			go live.Run(ctx)
		}
		return live, nil
	})
}
