package compat

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// tool returns a command "tool" with one hidden subcommand, which has the given flags.
func tool(name string, aliases []string, flags func(*pflag.FlagSet)) *cobra.Command {
	run := func(*cobra.Command, []string) {}
	root, sub := &cobra.Command{Use: "tool"}, &cobra.Command{Use: name, Aliases: aliases, Hidden: true, Run: run}
	flags(sub.Flags())
	root.AddCommand(sub, &cobra.Command{Use: "other", Run: run})
	return root
}

func TestCommandChanges(t *testing.T) {
	same := func(f *pflag.FlagSet) { f.IntP("count", "c", 1, "") }
	released := Commands(tool("run", nil, same))
	for name, test := range map[string]struct {
		root *cobra.Command
		want []string
	}{
		"flag removed":      {tool("run", nil, func(*pflag.FlagSet) {}), []string{"tool run --count", "tool run -c"}},
		"shorthand removed": {tool("run", nil, func(f *pflag.FlagSet) { f.Int("count", 1, "") }), []string{"tool run -c"}},
		"shorthand reused":  {tool("run", nil, func(f *pflag.FlagSet) { f.Int("count", 1, ""); f.IntP("cores", "c", 1, "") }), []string{"tool run -c"}},
		"type changed":      {tool("run", nil, func(f *pflag.FlagSet) { f.StringP("count", "c", "1", "") }), []string{"tool run --count"}},
		"default changed":   {tool("run", nil, func(f *pflag.FlagSet) { f.IntP("count", "c", 2, "") }), []string{"tool run --count"}},
		"command renamed":   {tool("start", nil, same), []string{"tool run", "tool run --count", "tool run --help", "tool run -c", "tool run -h"}},

		"flag added":                 {tool("run", nil, func(f *pflag.FlagSet) { same(f); f.Bool("fast", false, "") }), nil},
		"command renamed with alias": {tool("start", []string{"run"}, same), nil},
		"flag renamed with alias": {tool("run", nil, func(f *pflag.FlagSet) {
			f.IntVar(f.IntP("number", "c", 1, ""), "count", 1, "")
		}), nil},
	} {
		if diff := cmp.Diff(test.want, names(CommandBreaks(released, test.root))); diff != "" {
			t.Errorf("%s: breaks (-want +got):\n%s", name, diff)
		}
	}
}
