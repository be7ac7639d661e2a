package main

import (
	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// Titles of groups of commands.
const (
	mainGroup  = "Main commands" // the only group on the first screen of the help
	toolsGroup = "Tools"
)

func (a *app) root() *cobra.Command {
	root := &cobra.Command{
		Use:           "vmreplay",
		Short:         "find and replay the schedules that break Kubernetes controllers",
		Long:          aboutVMReplay,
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
	addGroup(root, mainGroup,
		a.testCommand(), a.runCommand(), a.reproduceCommand(), a.diffCommand(), a.tryCommand(), a.showCommand(), a.newCommand())
	addGroup(root, "After a failure", a.debugCommand(), a.confirmCommand(), a.exportCommand())
	addGroup(root, "For CI", a.initCommand(), a.bundleCommand(), a.mergeCommand())
	addGroup(root, "For scenarios",
		a.explainCommand(), a.schemaCommand(), a.validateCommand(), a.watchCommand(), a.listCommand(), a.matrixCommand(), a.exploreCommand())
	addGroup(root, "For an operator that try runs", a.fieldsCommand(), a.fakeCommand())
	addGroup(root, "For patches that you carry over another project", a.gateCommand(), a.bindCommand(), a.compareCommand())
	addGroup(root, toolsGroup, a.serveCommand(), a.cacheCommand(), a.versionCommand())
	root.SetCompletionCommandGroupID(toolsGroup)
	root.AddCommand(a.workerCommand(), a.goTestCommand())
	root.AddCommand(a.testHelpers()...)
	addConsentFlags(root)
	addHelp(root)
	return root
}

// addGroup adds commands that "help all" lists under a title.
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
	return scenario.UnknownValue("vmreplay", "command", args[0], commandNames(root))
}

// commandNames returns the names of the commands directly below parent, except the hidden ones.
func commandNames(parent *cobra.Command) []string {
	var names []string
	for _, c := range parent.Commands() {
		if c.IsAvailableCommand() {
			names = append(names, c.Name())
		}
	}
	return names
}
