package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
)

const flagTableHeader = "\n| Flag | Default | Meaning |\n|---|---|---|\n"

// A flagRow is a flag as the page describes it. Commands share a flag if their rows are equal.
type flagRow struct {
	name, syntax, defaultValue, meaning string
}

// commandsPage describes each command with its own flags, and then each shared flag once.
func commandsPage(root *cobra.Command) string {
	root.InitDefaultCompletionCmd()
	// The subcommands of completion are the names of shells, and cobra writes their help.
	commands := slices.DeleteFunc(visibleCommands(root), func(c *cobra.Command) bool { return c.Parent().Name() == "completion" })
	users := map[flagRow][]string{}
	for _, c := range commands {
		for _, row := range flagRows(c) {
			users[row] = append(users[row], strings.TrimPrefix(c.CommandPath(), "vmreplay "))
		}
	}

	var b strings.Builder
	fmt.Fprintf(&b, "# Commands\n\n%s\n\n", cmdline.AboutPaths)
	b.WriteString("This page has the purpose, examples and flags of each command. A flag that several commands take is described once, under [Shared flags](#shared-flags).\n")
	b.WriteString("**`vmreplay help COMMAND` prints the whole description of a command, with all examples**, and the default of `--jobs`, which can depend on the machine.\n")
	b.WriteString("`vmreplay help` says which command does a job, and [Exit codes](verdict.md) when a command passes.\n\n")
	var links []string
	for _, c := range commands {
		name := strings.TrimPrefix(c.CommandPath(), "vmreplay ")
		links = append(links, fmt.Sprintf("[`%s`](#%s)", name, strings.ReplaceAll(c.CommandPath(), " ", "-")))
	}
	b.WriteString(strings.Join(links, ", ") + "\n")
	for _, c := range commands {
		writeCommand(&b, c, users)
	}
	writeSharedFlags(&b, users)
	return b.String()
}

func writeCommand(b *strings.Builder, c *cobra.Command, users map[flagRow][]string) {
	fmt.Fprintf(b, "\n## %s\n\n```text\n%s\n", c.CommandPath(), c.UseLine())
	firstParagraph, _, _ := strings.Cut(strings.TrimSpace(cmp.Or(c.Long, c.Short)), "\n\n")
	fmt.Fprintf(b, "\n%s\n", firstParagraph)
	if c.Example != "" {
		fmt.Fprintf(b, "\nExamples:\n%s", firstExamples(c.Example))
	}
	b.WriteString("```\n")

	var own, shared []string
	for _, row := range flagRows(c) {
		if len(users[row]) > 1 {
			shared = append(shared, "--"+row.name)
		} else {
			own = append(own, row.markdown())
		}
	}
	if len(own) > 0 {
		b.WriteString(flagTableHeader + strings.Join(own, ""))
	}
	if len(shared) > 0 {
		fmt.Fprintf(b, "\n[Shared flags](#shared-flags): %s.\n", codeList(shared))
	}
}

// firstExamples returns the lines of a command's first two examples. The guides show the less common uses.
func firstExamples(examples string) string {
	const shown = 2
	var b strings.Builder
	count := 0
	for line := range strings.Lines(examples + "\n") {
		if !strings.HasSuffix(b.String(), "\\\n") {
			count++
		}
		if count > shown {
			break
		}
		b.WriteString(line)
	}
	return b.String()
}

// writeSharedFlags names the commands of a row only where a flag has several shared rows, as --format does.
func writeSharedFlags(b *strings.Builder, users map[flagRow][]string) {
	byName := map[string][]flagRow{}
	for row, commands := range users {
		if len(commands) > 1 {
			byName[row.name] = append(byName[row.name], row)
		}
	}
	b.WriteString("\n## Shared flags\n" + flagTableHeader)
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		rows := byName[name]
		slices.SortFunc(rows, func(x, y flagRow) int { return slices.Compare(users[x], users[y]) })
		for _, row := range rows {
			if len(rows) > 1 {
				row.meaning = "for " + codeList(users[row]) + ": " + row.meaning
			}
			b.WriteString(row.markdown())
		}
	}
}

// visibleCommands returns the commands below parent that are not hidden, at any depth.
func visibleCommands(parent *cobra.Command) (all []*cobra.Command) {
	for _, c := range parent.Commands() {
		if c.IsAvailableCommand() {
			all = append(append(all, c), visibleCommands(c)...)
		}
	}
	return all
}

// flagRows returns the flags of a command that are not hidden.
func flagRows(c *cobra.Command) (rows []flagRow) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		valueType, usage := pflag.UnquoteUsage(f)
		row := flagRow{name: f.Name, syntax: strings.TrimSpace("--" + f.Name + " " + valueType), meaning: tableCell(usage)}
		if f.Shorthand != "" {
			row.syntax = "-" + f.Shorthand + ", " + row.syntax
		}
		if f.Name != "jobs" && !slices.Contains([]string{"", "false", "0", "0s", "[]"}, f.DefValue) {
			row.defaultValue = "`" + strings.Trim(f.DefValue, "[]") + "`"
		}
		rows = append(rows, row)
	})
	return rows
}

func (r flagRow) markdown() string {
	return fmt.Sprintf("| `%s` | %s | %s |\n", r.syntax, r.defaultValue, r.meaning)
}

// codeList joins names with commas, each as inline code.
func codeList(names []string) string { return "`" + strings.Join(names, "`, `") + "`" }

// tableCell escapes text for a cell of a Markdown table.
func tableCell(text string) string {
	return strings.NewReplacer("|", `\|`, "*", `\*`, "<", `\<`, "\n", " ").Replace(text)
}
