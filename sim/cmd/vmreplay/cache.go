package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

func cacheCommand(a *cli.App) *cobra.Command {
	var format string
	c := &cobra.Command{
		Use:   "cache",
		Short: "show what vmreplay's cache holds",
		Long: `cache shows the sizes of what vmreplay keeps in the user's cache directory, and of Go's
build cache.

After each build, vmreplay trims its cache to ` + diskcache.DefaultLimit.String() + `, or to the size in
` + diskcache.EnvLimit + `. Findings do not count towards the limit. The cache keeps only
the latest ones, so keep an important finding with --save.`,
		Example: `  vmreplay cache
  vmreplay cache --format json`,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 0 {
				return scenariofiles.UnknownValue("cache", "command", args[0], []string{"trim"})
			}
			write, err := cli.Writer(format, cli.Formats[*diskcache.Usage]{"table": cacheTable, "json": indentedJSON[*diskcache.Usage]})
			if err != nil {
				return err
			}
			cache, err := diskcache.Open()
			if err != nil {
				return err
			}
			usage, err := cache.Usage(c.Context())
			if err != nil {
				return err
			}
			return write(a.Out, usage)
		},
	}
	c.Flags().StringVar(&format, "format", "table", "table or json")
	cmdline.CompleteWords(c, "format", "table", "json")
	c.AddCommand(trimCommand(a))
	return c
}

func trimCommand(a *cli.App) *cobra.Command {
	var to string
	c := &cobra.Command{
		Use:   "trim",
		Short: "remove the least recently used entries of the cache",
		Long: `cache trim removes the least recently used entries until the cache is within its limit,
and those that were not used for 30 days. vmreplay makes them again when it needs them.

It keeps the saved findings and whatever a running command uses, so it is safe at any time.
It does not change Go's build cache.`,
		Example: `  vmreplay cache trim --to 1GiB
  vmreplay cache trim --to 0`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			cache, err := diskcache.Open()
			if err != nil {
				return err
			}
			limit := cache.Limit
			if c.Flags().Changed("to") {
				if limit, err = diskcache.ParseSize(to); err != nil {
					return fmt.Errorf("--to: %w", err)
				}
			}
			trimmed, err := cache.Trim(limit)
			_, unwritten := io.WriteString(a.Out, trimmedText(trimmed))
			return cmp.Or(err, unwritten)
		},
	}
	c.Flags().StringVar(&to, "to", "", "the `size` to trim to, such as 500MB, 2GiB or 0 (default: the cache's limit)")
	return c
}

func indentedJSON[T any](w io.Writer, value T) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(value)
}

func cacheTable(w io.Writer, u *diskcache.Usage) error {
	var b strings.Builder
	row := func(name string, entries any, size diskcache.Size, note string) {
		b.WriteString(strings.TrimRight(fmt.Sprintf("%-14s %7v %11v  %s", name, entries, size, note), " ") + "\n")
	}
	fmt.Fprintf(&b, "%s\n\n%-14s %7s %11s\n", render.OnOneLine(u.Dir), "", "ENTRIES", "SIZE")
	for _, p := range u.Parts {
		row(p.Name, p.Entries, p.Size, "")
	}
	row("total", "", u.Total, fmt.Sprintf("of %v (%s)", u.Limit, diskcache.EnvLimit))
	b.WriteString("\n")
	row("saved findings", u.Findings.Entries, u.Findings.Size, "not trimmed")
	if u.Other > 0 {
		row("other files", "", u.Other, "not trimmed")
	}
	b.WriteString("\nTo free space: vmreplay cache trim --to SIZE\n")
	if u.Go != nil {
		fmt.Fprintf(&b, "Go's build cache has %v in %s. To empty it: go clean -cache\n", u.Go.Size, render.OnOneLine(u.Go.Dir))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func trimmedText(t diskcache.Trimmed) string {
	text := fmt.Sprintf("removed %v, %v left\n", t.Removed.Size, t.Left)
	if t.InUse.Entries > 0 {
		text += fmt.Sprintf("kept %v that running commands use\n", t.InUse.Size)
	}
	return text
}
