package main

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
)

// commandTree returns the root with the commands that cobra adds when it executes.
func commandTree(t *testing.T) *cobra.Command {
	root := newRoot(&cli.App{T: t, Out: io.Discard, Err: io.Discard})
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	return root
}

// listedCommands returns the commands that a help text lists with a description, sorted.
func listedCommands(help string) []string {
	var names []string
	for _, match := range regexp.MustCompile(`(?m)^  ([a-z]+)  +\w`).FindAllStringSubmatch(help, -1) {
		names = append(names, match[1])
	}
	slices.Sort(names)
	return names
}

// expectKnownWords checks that a command line, without "vmreplay", has an existing command and only its flags.
func expectKnownWords(t *testing.T, root *cobra.Command, line string) {
	t.Helper()
	words := strings.Fields(line)
	c, _, err := root.Find(words[:1])
	if err != nil || !c.HasParent() {
		t.Errorf("%s: expected a command, found %q", line, words[0])
		return
	}
	for _, word := range words {
		name, isFlag := strings.CutPrefix(word, "--")
		if isFlag && name != "" && c.Flags().Lookup(name) == nil {
			t.Errorf("%s: expected a flag of %s, found %s", line, c.Name(), word)
		}
	}
}

func TestFirstScreenHasOnlyTheMainCommands(t *testing.T) {
	root := commandTree(t)
	var want []string
	for _, c := range root.Commands() {
		if c.GroupID == mainGroup {
			want = append(want, c.Name())
		}
	}
	for _, line := range []string{"", "--help", "-h", "help"} {
		out := printedCase{line: line, has: []string{"vmreplay help all"}, lacks: []string{`^.{101}`}}.run(t)
		if diff := cmp.Diff(want, listedCommands(out)); diff != "" {
			t.Errorf("vmreplay %s (-want +listed):\n%s", line, diff)
		}
		if lines := strings.Count(out, "\n"); lines > 35 {
			t.Errorf("vmreplay %s: expected at most 35 lines, found %d", line, lines)
		}
	}
	examples := regexp.MustCompile(`(?m)^  vmreplay (.+?)  `).FindAllStringSubmatch(cmdline.FirstScreen, -1)
	if len(examples) == 0 {
		t.Fatal("expected examples on the first screen, found none")
	}
	for _, example := range examples {
		expectKnownWords(t, root, example[1])
	}
}

func TestHelpAllListsEveryCommand(t *testing.T) {
	out := printedCase{line: "help all"}.run(t)
	if diff := cmp.Diff(cmdline.CommandNames(commandTree(t)), listedCommands(out)); diff != "" {
		t.Errorf("(-want +listed):\n%s", diff)
	}
}

func TestHelpOfEveryCommand(t *testing.T) {
	for _, c := range visibleCommands(commandTree(t)) {
		name := strings.TrimPrefix(c.CommandPath(), "vmreplay ")
		byTopic := printedCase{line: "help " + name, has: []string{`^Usage:\n  ` + c.CommandPath()}}.run(t)
		byFlag := printedCase{line: name + " --help"}.run(t)
		if diff := cmp.Diff(byFlag, byTopic); diff != "" {
			t.Errorf("%s (-with the flag +with help):\n%s", name, diff)
		}
	}
	printedCase{line: "help show", has: []string{`^See also:\n  vmreplay debug ID +\w`}}.run(t)
}

func TestEveryOtherCommandIsANextStep(t *testing.T) {
	root := commandTree(t)
	named := map[string]bool{"completion": true} // it follows the installation, and no command
	for path, steps := range cmdline.NextSteps {
		c, _, _ := root.Find(strings.Fields(path)[1:])
		if c.CommandPath() != path {
			t.Errorf("expected next steps only for commands, found some for %q", path)
		}
		for _, step := range steps {
			expectKnownWords(t, root, step.Line)
			if c.GroupID == mainGroup {
				named[strings.Fields(step.Line)[0]] = true
			}
		}
	}
	for _, c := range root.Commands() {
		isOther := c.IsAvailableCommand() && c.GroupID != mainGroup
		if isOther && !named[c.Name()] {
			t.Errorf("expected a main command to name %s in nextSteps, found none", c.Name())
		}
	}
}

func TestMisspelledCommandsGetASuggestion(t *testing.T) {
	for _, c := range []struct {
		line, suggestion string
		code             int
	}{
		{"confrim", "confirm", 2},
		{"help confrim", "confirm", 0},
		{"help alll", "all", 0},
	} {
		code, _, err := callCalmly(t, strings.Fields(c.line)...)
		if code != c.code || !strings.Contains(err, `did you mean "`+c.suggestion+`"`) {
			t.Errorf("%s: expected exit code %d and the suggestion %q, found %d and: %s", c.line, c.code, c.suggestion, code, err)
		}
	}
}

func TestHelpCompletesItsTopics(t *testing.T) {
	for _, c := range []printedCase{
		{line: "help a", has: []string{"^all$"}, lacks: []string{"^test$"}},
		{line: "help con", has: []string{"^confirm$"}},
		{line: "help cache t", has: []string{"^trim$"}, lacks: []string{"^test$"}},
		{line: "help all t", lacks: []string{"^test$"}},
	} {
		_, out, _ := callCalmly(t, strings.Fields("__complete "+c.line)...)
		for _, pattern := range slices.Concat(c.has, c.lacks) {
			want := slices.Contains(c.has, pattern)
			if regexp.MustCompile("(?m)"+pattern).MatchString(out) != want {
				t.Errorf("%s: %q should match: %v\n%s", c.line, pattern, want, out)
			}
		}
	}
}
