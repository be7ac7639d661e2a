package main

import (
	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/servecmd"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/testcmd"
)

// Titles of groups of commands.
const (
	mainGroup  = "Main commands" // the only group on the first screen of the help
	toolsGroup = "Tools"
)

// runCommandLine runs the command line and returns the exit code.
func runCommandLine(a *cli.App, args []string) int {
	return a.Execute(func() *cobra.Command {
		root := newRoot(a)
		root.SetArgs(withBareSave(root, args))
		return root
	})
}

func newRoot(a *cli.App) *cobra.Command {
	root := &cobra.Command{
		Use:           "vmreplay",
		Short:         "find and replay the schedules that break Kubernetes controllers",
		Long:          cmdline.AboutVMReplay,
		SilenceUsage:  true,
		SilenceErrors: true,
		Args:          cmdline.IsCommand,
		RunE:          func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	root.PersistentPreRunE = a.Prepare
	root.SetFlagErrorFunc(cmdline.ExplainFlagError)
	root.SetOut(a.Out)
	root.SetErr(a.Err)
	versionFlag(root)
	a.Profiler.AddFlag(root.PersistentFlags())
	addGroup(root, mainGroup,
		testcmd.Command(a), runCommand(a), reproduceCommand(a), diffCommand(a), tryCommand(a), showCommand(a), newCommand(a))
	addGroup(root, "After a failure", debugCommand(a), confirmCommand(a), exportCommand(a))
	addGroup(root, "For CI", initCommand(a), bundleCommand(a), mergeCommand(a))
	addGroup(root, "For scenarios",
		explainCommand(a), schemaCommand(a), validateCommand(a), watchCommand(a), listCommand(a), matrixCommand(a), exploreCommand(a))
	addGroup(root, "For an operator that try runs", fieldsCommand(a), fakeCommand(a))
	addGroup(root, "For patches that you carry over another project", gateCommand(a), bindCommand(a), compareCommand(a))
	addGroup(root, toolsGroup, servecmd.Command(a), cacheCommand(a), versionCommand(a))
	root.SetCompletionCommandGroupID(toolsGroup)
	root.AddCommand(workerCommand(a), testcmd.GoTestCommand(a))
	root.AddCommand(testcmd.HiddenCommands(a)...)
	cli.AddConsentFlags(root)
	cmdline.AddHelp(root)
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
