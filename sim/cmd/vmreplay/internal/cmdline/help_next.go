package cmdline

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"
)

// A nextStep is a command line that often follows another command.
type nextStep struct {
	Line    string // without "vmreplay"
	purpose string
}

// Steps that follow several commands.
var (
	thenShow     = nextStep{"show ID", "print the steps of a finding"}
	thenDebug    = nextStep{"debug ID", "stop at the cause of a failure in a debugger"}
	thenConfirm  = nextStep{"confirm ID", "check that a finding also shows on a real kube-apiserver"}
	thenExport   = nextStep{"export ID", "write a finding as a test that needs no vmreplay"}
	thenInit     = nextStep{"init", "set up CI for this repository"}
	thenMerge    = nextStep{"merge", "join the results of --shard"}
	thenExplain  = nextStep{"explain KEYWORD", "look up a keyword of scenarios"}
	thenValidate = nextStep{"validate PATH", "check scenario files without running them"}
	thenWatch    = nextStep{"watch PATH", "run a scenario whenever you save it"}
	thenGate     = nextStep{"gate", "find out which patch of a series fixes which scenario"}
)

var afterNew = []nextStep{
	{"run NAME", "run the scenario"},
	{"diff main --prove NAME", "check that it fails on main, and passes with your fix"},
	thenExplain,
	{"schema", "print the JSON schema, with which an editor completes scenarios"},
	thenWatch,
	{"bind", "write Go code that starts a controller whose main cannot run"},
}

// NextSteps holds the steps that end the help of a command. The first screen has only the main commands, so these lines are
// how users come upon the others.
var NextSteps = map[string][]nextStep{
	"vmreplay test": {
		{"show ID", "print the steps of a finding, or of a failed test by its trace"},
		thenDebug,
		thenConfirm,
		{"reproduce job.log", "search for the failure in the log of a CI job"},
		thenMerge,
		{"serve -- COMMAND", "run tests that need the network against the simulated cluster"},
		{"cache", "see how much disk space the builds take"},
		{"version", "print the versions for a bug report"},
	},
	"vmreplay run": {
		{"show PATH", "print the steps of one run"},
		{"list", "list the scenarios and their labels"},
		{"matrix", "print only the table of scenarios and variants"},
		thenValidate,
		thenWatch,
		thenExplain,
		{"explore PATH", "search as --for does, with further flags such as --vary and --shard"},
		{"compare", "run scenarios on a built-in model and on the real controller"},
	},
	"vmreplay reproduce": {
		thenShow,
		thenDebug,
		thenConfirm,
		{"new scenario NAME", "write the steps of a bug as a regression test"},
	},
	"vmreplay diff": {thenShow, thenInit, thenGate},
	"vmreplay try": {
		thenShow,
		thenInit,
		{"fake", "write fakes for the calls to the operator's application"},
		{"fields", "print what each field of the operator's kinds does"},
		{"bundle", "pack the operator for shards on machines without Go"},
		thenMerge,
	},
	"vmreplay show":         {thenDebug, thenConfirm, thenExport},
	"vmreplay new":          afterNew,
	"vmreplay new scenario": afterNew,
	"vmreplay bind":         {thenGate},
	"vmreplay bundle":       {{"try BUNDLE", "search the bundle"}, thenMerge},
	"vmreplay confirm":      {thenExport},
}

func printNextSteps(w io.Writer, c *cobra.Command) {
	steps := NextSteps[c.CommandPath()]
	if len(steps) == 0 {
		return
	}
	width := 0
	for _, step := range steps {
		width = max(width, len(step.Line))
	}
	fmt.Fprintln(w, "\nSee also:")
	for _, step := range steps {
		fmt.Fprintf(w, "  vmreplay %-*s  %s\n", width, step.Line, step.purpose)
	}
}
