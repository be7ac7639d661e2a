package main

import (
	"bytes"
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/template"

	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/event"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
	"github.com/vmreplay/vmreplay/sim/tree"
)

//go:embed skeleton.yaml
var skeleton string

// scenarioName is what a scenario may be called.
var scenarioName = regexp.MustCompile(`^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$`)

func (a *app) newCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "new scenario",
		Short: "write the skeleton of a scenario",
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return c.Help()
			}
			return unknown("new", "thing", args[0], []string{"scenario"})
		},
	}
	var controller, process string
	s := &cobra.Command{
		Use:   "scenario NAME",
		Short: "write a scenario with comments, to be filled in",
		Long: `new scenario writes a scenario that is valid and runs: a story in a working cluster
in which one thing happens, with comments on what else could stand there. NAME may be
a path; the file is NAME.yaml. A file that is there is never overwritten.`,
		Example: `  vmreplay new scenario pod-comes-late
  vmreplay new scenario scenarios/pod-comes-late --controller tree`,
		Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error { return a.newScenario(args[0], controller, process) },
	}
	s.Flags().StringVar(&controller, "controller", "", "the type of controller: "+strings.Join(types(), ", ")+", or "+sim.TypeTree+" for one in its own source tree; none by default")
	s.Flags().StringVar(&process, "process", "", "the controller's process: for one in its own source tree, the name that its binding serves")
	completeWords(s, "controller", append(types(), sim.TypeTree)...)
	c.AddCommand(s)
	return c
}

func (a *app) newScenario(path, controller, process string) error {
	path = strings.TrimSuffix(strings.TrimSuffix(path, ".yaml"), ".yml") + ".yaml"
	name := strings.TrimSuffix(filepath.Base(path), ".yaml")
	if !scenarioName.MatchString(name) {
		return fmt.Errorf("%q: expected a name of lower-case letters, digits, dots and dashes", name)
	}
	variants, known := packs.Simulator().Catalog().Controllers[controller]
	if !known && controller != "" {
		return unknown("--controller", "type of controller", controller, append(types(), sim.TypeTree))
	}
	run := "vmreplay run " + report.Quote(path)
	if controller == sim.TypeTree {
		variants = []string{tree.None, tree.All} // those that every series of patches has
		run = "vmreplay run --tree DIR --package ./PKG --binding FILE " + report.Quote(path)
	}
	if process != "" && !scenarioName.MatchString(process) {
		return fmt.Errorf("--process: %q: expected a name of lower-case letters, digits, dots and dashes", process)
	}
	text, err := fill(name, controller, process, variants)
	if err != nil {
		return err
	}
	if err := wholefile.Create(path, text); err != nil {
		return err
	}
	_, err = fmt.Fprintf(a.out, "wrote %s\n%s\n", path, run)
	return err
}

// scalar is a text as YAML has it: quoted, if it would be read as a number or a truth
// value.
func scalar(text string) string {
	b, err := yaml.Marshal(text)
	if err != nil {
		panic(err) // a string has a form in YAML
	}
	return strings.TrimSpace(string(b))
}

// skeletonOf is the one that a controller's pack brings, or one of kinds that every cluster has.
func skeletonOf(controller string) sim.Skeleton {
	for _, s := range packs.Simulator().Subjects() {
		if s.Type == controller && s.Skeleton != nil {
			return *s.Skeleton
		}
	}
	return sim.Skeleton{Process: "controller", Seen: `pod("default/web").status.phase == "Running"`, Event: `apply:
  apiVersion: v1
  kind: Pod
  metadata: {namespace: default, name: web}
  spec: {containers: [{name: web, image: web}]}`}
}

func fill(name, controller, process string, variants []string) ([]byte, error) {
	t, err := template.New("skeleton").Parse(skeleton)
	if err != nil {
		return nil, err
	}
	s := skeletonOf(controller)
	var b bytes.Buffer
	err = t.Execute(&b, map[string]any{
		"Name": scalar(name), "Type": controller, "Process": scalar(cmp.Or(process, s.Process)), "Variants": strings.Join(variants, ", "),
		"Fixtures": strings.Join(s.Fixtures, ", "), "Event": strings.ReplaceAll(s.Event, "\n", "\n    "), "Seen": scalar(s.Seen),
		"Events": syntax.Either(event.Words.Names()), "Checks": syntax.Either(check.Words.Names()),
	})
	return b.Bytes(), err
}

func (a *app) bindCommand() *cobra.Command {
	var source tree.Tree
	var style, output string
	c := &cobra.Command{
		Use:   "bind --tree DIR --package ./PKG --style STYLE",
		Short: "write a binding to start from: the test file that builds your controller",
		Long: `bind prints a commented test file for the controller's package. It compiles as it
is, and its comments say what to put where. Fill it in, keep it where you like, and
give it to run or gate with --binding: the tree itself is not touched.

The styles that are named for a product are complete bindings of its own
controller: nothing is left to fill in.`,
		Example: `  vmreplay bind --tree ~/portmover --package ./migration --style client-go --out binding_test.go
  vmreplay bind --tree ~/kube-ovn --package ./pkg/controller --style kube-ovn --out binding_test.go`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if source.Dir == "" {
				return errors.New("--tree: expected the folder of a controller's source, found nothing")
			}
			text, err := bindingOf(source, style)
			if err != nil {
				return err
			}
			if output == "" {
				_, err := a.out.Write(text)
				return err
			}
			if err := wholefile.Create(output, text); err != nil {
				return fmt.Errorf("--out: %w", err)
			}
			return nil
		},
	}
	c.Flags().StringVar(&source.Dir, "tree", "", "the folder of the controller's source (required)")
	c.Flags().StringVar(&source.Package, "package", ".", "the controller's package, a folder of the tree")
	c.Flags().StringVar(&source.ModFile, "modfile", "", "a file of the tree to use in place of its go.mod")
	styles := slices.Concat(tree.Styles(), slices.Sorted(maps.Keys(complete())))
	c.Flags().StringVar(&style, "style", "client-go", strings.Join(styles, " or "))
	c.Flags().StringVar(&output, "out", "", "write to this new file, and not to standard output")
	completeWords(c, "style", styles...)
	return c
}

// complete are the bindings that packs bring, by style.
func complete() map[string]string {
	all := map[string]string{}
	for _, p := range packs.All() {
		maps.Copy(all, p.Bindings)
	}
	return all
}

func bindingOf(source tree.Tree, style string) ([]byte, error) {
	if text, ok := complete()[style]; ok {
		return tree.Fit(source, text)
	}
	return tree.Bind(source, style, lockstep.Pod{})
}
