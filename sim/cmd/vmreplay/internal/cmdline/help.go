package cmdline

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// AboutVMReplay begins the help.
const AboutVMReplay = `vmreplay tests Kubernetes controllers. It runs their real code against a simulated cluster in
virtual time, so tests do not wait, races can be forced, and every run can be repeated exactly.
Its pods run no programs, so vmreplay does not replace end-to-end tests.`

// FirstScreen is what vmreplay --help prints. It describes the commands of mainGroup for a reader who knows none of
// vmreplay's terms, whereas the Short of a command may use them.
const FirstScreen = AboutVMReplay + `

Usage: vmreplay COMMAND [flags], in your operator's repository

  test       run your Go tests and envtest suites unchanged, with the flags of go test and Ginkgo
  run        run scenarios, which are YAML tests of the whole operator, in vmreplay/scenarios
  reproduce  repeat a failure, from a CI log or from a saved issue that quotes the operator's log
  diff       show what a change does, whether a test guards it, and whether upgrading to it is safe
  try        look for bugs in an operator, without any test or configuration
  show       print the steps of a failed test or a finding, or the objects at one step
  new        write a scenario to start from, such as the regression test for a bug

Examples:
  vmreplay test ./... -run TestX -v    run tests; the summary has an ID for show
  vmreplay test ./... --for 1m         search a real minute for races: each is a finding with an ID
  vmreplay run --for 1m                search scenarios likewise, with late events and failed writes
  vmreplay reproduce job.log           repeat the failure in a log of plain go test or Ginkgo
  vmreplay show ID                     see the steps of the failed test or the finding
  vmreplay show ID --object 'Pod web'  see an object at the failure, and who changed it
  vmreplay test --replay ID --save     keep a finding in testdata, where it fails until it is fixed
  vmreplay new scenario NAME           start a regression test for a bug, to edit and run
  vmreplay diff main --prove NAME      check that this scenario fails on main, and passes here
  vmreplay diff                        review your branch, and see which new tests fail on main
  vmreplay try --for 2m                look for bugs in an operator that has no tests

Exit codes:
  0  everything that was planned ran and passed
  1  a test or scenario failed, or a search has a new finding
  2  bad input, or code that does not build
  3  no verdict: something did not run, or did not finish

"vmreplay help COMMAND" prints the flags of a command, and the commands that usually follow it.
"vmreplay help all" lists the other commands, such as debug, confirm, init (for CI) and version.
`

// AboutPaths explains the arguments of the commands that take scenarios.
const AboutPaths = `PATH is a scenario file or a folder of scenarios. The default is the scenarios that
vmreplay.yaml lists, or else the built-in ones.`

// allTopic is the argument with which help lists every command.
const allTopic = "all"

// AddHelp replaces cobra's list of all commands with the first screen, and ends the help of a command with its next steps.
// No function here checks its writes, because app.main reports a failed write to standard output.
func AddHelp(root *cobra.Command) {
	printUsage := root.HelpFunc()
	root.SetHelpFunc(func(c *cobra.Command, args []string) {
		if c == root {
			fmt.Fprint(c.OutOrStdout(), FirstScreen)
			return
		}
		printUsage(c, args)
		printNextSteps(c.OutOrStdout(), c)
	})
	root.SetHelpCommand(&cobra.Command{
		Use:               "help [COMMAND | all]",
		Short:             "print the help of a command, or list all commands",
		ValidArgsFunction: completeHelp,
		RunE:              func(_ *cobra.Command, topic []string) error { return printHelp(root, topic) },
	})
}

// printHelp prints the help of the command that topic names, such as "cache trim".
func printHelp(root *cobra.Command, topic []string) error {
	if len(topic) == 0 {
		return root.Help()
	}
	if topic[0] == allTopic {
		printAllCommands(root.OutOrStdout(), root)
		return nil
	}
	c, _, err := root.Find(topic)
	if err != nil {
		return err
	}
	c.InitDefaultHelpFlag() // so that the list of flags has --help
	if err := c.Help(); err != nil {
		return err
	}
	if c == root { // releases print the first screen for an unknown topic and succeed, so this is only a hint
		fmt.Fprintln(root.ErrOrStderr(), scenariofiles.UnknownValue("help", "command", topic[0], helpTopics(root)))
	}
	return nil
}

func helpTopics(root *cobra.Command) []string { return append(CommandNames(root), allTopic) }

func printAllCommands(w io.Writer, root *cobra.Command) {
	for _, group := range root.Groups() {
		fmt.Fprintln(w, group.Title)
		for _, c := range root.Commands() {
			if c.GroupID == group.ID {
				fmt.Fprintf(w, "  %-*s  %s\n", c.NamePadding(), c.Name(), c.Short)
			}
		}
		fmt.Fprintln(w)
	}
	fmt.Fprintf(w, "%s\n\n\"vmreplay help COMMAND\" prints the flags of a command.\n", AboutPaths)
}

// completeHelp completes the arguments of help: a topic, and then the commands below it.
func completeHelp(help *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	root := help.Root()
	var names []string
	if len(args) == 0 {
		names = helpTopics(root)
	} else if parent, rest, _ := root.Find(args); len(rest) == 0 {
		names = CommandNames(parent)
	}
	var matches []string
	for _, name := range names {
		if strings.HasPrefix(name, typed) {
			matches = append(matches, name)
		}
	}
	return matches, cobra.ShellCompDirectiveNoFileComp
}
