package main

import (
	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

const manual = `vmreplay runs real Kubernetes controller code against a simulated cluster in virtual time.
It injects stale caches, failed requests and crashes, and repeats any run exactly.
In your operator's repository:

    Run your tests fast   vmreplay test ./...
    Reproduce a race      vmreplay test ./... --for 1m, or vmreplay reproduce job.log
    Keep a bug fixed      vmreplay new scenario NAME, then vmreplay run
    Check a patch         vmreplay diff

PATH is a scenario file or a folder of scenarios. The default is the scenarios that
vmreplay.yaml lists, or else the built-in ones.

Exit codes: 0 every run went as expected, 1 one did not, 2 bad input, 3 a run hung or was
nondeterministic.`

func (a *app) root() *cobra.Command {
	root := &cobra.Command{
		Use:           "vmreplay",
		Short:         "find and replay the schedules that break Kubernetes controllers",
		Long:          manual,
		SilenceUsage:  true,
		SilenceErrors: true,
		Args:          isCommand,
		RunE:          func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	root.PersistentPreRunE = a.prepare
	root.SetFlagErrorFunc(explainFlagError)
	root.SetOut(a.out)
	root.SetErr(a.err)
	versionFlag(root)
	a.profiler.addFlag(root.PersistentFlags())
	addGroup(root, "Run your tests fast", a.testCommand())
	addGroup(root, "Reproduce a race", a.reproduceCommand(), a.exploreCommand())
	addGroup(root, "Keep a bug fixed", a.newCommand(), a.runCommand(), a.initCommand())
	addGroup(root, "Check a patch", a.diffCommand(), a.gateCommand(), a.compareCommand())
	addGroup(root, "Look for bugs with nothing written", a.tryCommand(), a.fieldsCommand(), a.fakeCommand())
	addGroup(root, "Understand a failing run", a.showCommand(), a.debugCommand())
	addGroup(root, "Convince a maintainer", a.confirmCommand(), a.exportCommand())
	addGroup(root, "Work on scenarios",
		a.explainCommand(), a.schemaCommand(), a.validateCommand(), a.watchCommand(), a.listCommand(), a.matrixCommand(), a.bindCommand())
	addGroup(root, "Search on several machines", a.bundleCommand(), a.mergeCommand())
	addGroup(root, "Use the simulated cluster from other tools", a.serveCommand())
	root.AddCommand(a.cacheCommand(), a.versionCommand(), a.workerCommand(), a.goTestCommand())
	root.AddCommand(a.testHelpers()...)
	return root
}

// addGroup adds commands that --help lists under a title, which says what the user wants to do.
func addGroup(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
	for _, c := range commands {
		c.GroupID = title
	}
	root.AddCommand(commands...)
}

// isCommand rejects an unknown command.
func isCommand(root *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	var names []string
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() {
			names = append(names, c.Name())
		}
	}
	return scenario.UnknownValue("vmreplay", "command", args[0], names)
}
