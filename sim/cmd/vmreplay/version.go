package main

import (
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
)

const aboutVersion = "print the versions of vmreplay, Go and the Kubernetes libraries"

func versionCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: aboutVersion,
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			_, err := io.WriteString(a.Out, versionText())
			return err
		},
	}
}

// versionFlag adds "vmreplay --version", which prints the same as the version command. It has no
// shorthand because -v means --verbose in the other commands.
func versionFlag(root *cobra.Command) {
	root.Version = versionText()
	root.SetVersionTemplate("{{.Version}}")
	root.Flags().Bool("version", false, aboutVersion)
}

func versionText() string { return strings.Join(cli.Versions(), "\n") + "\n" }
