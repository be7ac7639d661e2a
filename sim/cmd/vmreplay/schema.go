package main

import (
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// schemas maps the arguments of vmreplay schema to their JSON schemas.
var schemas = map[string]func() []byte{
	"scenario": func() []byte { return scenario.JSONSchema(packs.Simulator().Catalog()) },
	"project":  func() []byte { return project.JSONSchema(packs.Simulator().Catalog()) },
	"results":  report.JSONSchema,
	"matrix":   report.MatrixSchema,
	"explore":  finding.JSONSchema,
	"gate":     checkout.JSONSchema,
}

func schemaCommand(a *cli.App) *cobra.Command {
	names := slices.Sorted(maps.Keys(schemas))
	return &cobra.Command{
		Use:   "schema [" + strings.Join(names, "|") + "]",
		Short: "print the JSON schema of scenarios, of vmreplay.yaml or of a command's JSON output",
		Long: `schema prints a JSON schema. Editors use "scenario" to complete scenario files, and
"project" for vmreplay.yaml. "results" describes run --format json and --report json=FILE.
The others describe --format json of the command with that name; "explore" also covers try.`,
		Example: `  vmreplay schema > scenario.schema.json
  vmreplay schema results`,
		Args:      cobra.MaximumNArgs(1),
		ValidArgs: names,
		RunE: func(_ *cobra.Command, args []string) error {
			name := "scenario"
			if len(args) > 0 {
				name = args[0]
			}
			schema, known := schemas[name]
			if !known {
				return scenariofiles.UnknownValue("schema", "schema", name, names)
			}
			_, err := a.Out.Write(schema())
			return err
		},
	}
}
