package testtarget

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/buildfiles"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A target holds what make would do for one goal of a module's Makefile.
type target struct {
	name, module string
	// tests are the commands that run Go tests.
	tests []testCall
	// refusal is the first reason not to start the target, or "".
	refusal string
	// built and scripts hold the goals and the files of scripts that have been followed.
	built   map[goal]bool
	scripts map[string]bool
}

// A goal is a target of the Makefile in a folder.
type goal struct{ dir, name string }

// outsideVerbs lists the commands of each tool that use a real cluster, a container or a registry.
var outsideVerbs = map[string]string{
	"kubectl":    "apply create delete replace patch rollout scale exec wait get",
	"oc":         "apply create delete replace patch rollout scale exec wait get",
	"helm":       "install upgrade uninstall delete push",
	"kind":       "create delete load",
	"k3d":        "create delete import",
	"minikube":   "start delete",
	"clusterctl": "init delete",
	"docker":     "run exec build buildx push compose up",
	"podman":     "run exec build push compose up",
	"ko":         "apply build publish",
	"skaffold":   "run dev deploy",
	"tilt":       "up ci",
}

func (t *target) refuse(reason string) { t.refusal = cmp.Or(t.refusal, reason) }

// build follows a goal and its prerequisites. rules are those of the goal's folder.
func (t *target) build(rules *buildfiles.MakeRules, g goal) {
	if t.built[g] {
		return
	}
	t.built[g] = true
	prerequisites, recipe := rules.Rule(g.name)
	if len(recipe) > 0 && strings.Contains(g.name, "e2e") {
		t.refuse("builds the target " + g.name)
	}
	// A rule may name its target by a variable, or by that variable's value.
	for _, name := range slices.Concat(prerequisites, strings.Fields(rules.Expand(strings.Join(prerequisites, " ")))) {
		t.build(rules, goal{g.dir, name})
	}
	for _, line := range recipe {
		line = strings.ReplaceAll(strings.TrimLeft(line, " \t@+-"), "$$", "$")
		t.runShell(g.dir, rules.Expand(withToolNames(line)))
	}
}

// variableUse matches the use of a variable in a Makefile or a script.
var variableUse = regexp.MustCompile(`\$\(\w+\)|\$\{\w+\}|\$\w+`)

// withToolNames replaces a variable such as $(KUBECTL) with the name of its tool, because the value is often a computed path.
func withToolNames(text string) string {
	return variableUse.ReplaceAllStringFunc(text, func(use string) string {
		name := strings.ToLower(strings.Trim(use, "$(){}"))
		if outsideVerbs[name] != "" || slices.Contains([]string{"make", "go", "ginkgo", "gotestsum"}, name) {
			return name
		}
		return use
	})
}

// toolOf returns the name of the program that a word starts, without its folder and its version.
func toolOf(word string) string {
	name := path.Base(word)
	if end := strings.IndexAny(name, "-@)"); end >= 0 {
		return name[:end]
	}
	return name
}

// runShell follows the commands of a shell script that starts in dir. Here and below, an empty dir is an unknown folder.
func (t *target) runShell(dir, script string) {
	script = withToolNames(script)
	file, err := syntax.NewParser().Parse(strings.NewReader(script), "")
	if err == nil {
		t.runStatements(dir, script, file.Stmts)
		return
	}
	for line := range strings.Lines(script) { // a function of make need not be valid for a shell
		for _, words := range commandline.Commands(line) {
			dir = t.runCommand(dir, words)
		}
	}
}

// runStatements follows all branches of some statements of a script.
func (t *target) runStatements(dir, script string, statements []*syntax.Stmt) {
	textOf := func(n syntax.Node) string {
		return strings.NewReplacer(`"`, "", "'", "").Replace(script[n.Pos().Offset():n.End().Offset()])
	}
	visit := func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.Subshell: // its cd does not last
			t.runStatements(dir, script, n.Stmts)
			return false
		case *syntax.CmdSubst:
			t.runStatements(dir, script, n.Stmts)
			return false
		case *syntax.Assign:
			if textOf(n) == "USE_EXISTING_CLUSTER=true" {
				t.refuse("sets USE_EXISTING_CLUSTER")
			}
		case *syntax.CallExpr:
			var words []string
			for _, word := range n.Args {
				words = append(words, textOf(word))
			}
			dir = t.runCommand(dir, words)
		}
		return true
	}
	for _, statement := range statements {
		syntax.Walk(statement, visit)
	}
}

// runCommand follows one simple command, and returns the folder of the next one.
func (t *target) runCommand(dir string, words []string) string {
	start := slices.IndexFunc(words, func(word string) bool {
		isAssignment := strings.Contains(word, "=") && !strings.HasPrefix(word, "$")
		return !isAssignment && !slices.Contains([]string{"env", "exec", "time"}, word)
	})
	if start < 0 {
		return dir
	}
	program := words[start]
	args := words[start+1:]
	switch {
	case program == "echo", program == "printf":
		return dir
	case program == "cd" && len(args) > 0:
		return t.resolve(dir, args[len(args)-1])
	case commandline.IsShell(program) && len(args) > 1 && args[0] == "-c":
		t.runShell(dir, args[1])
	case commandline.IsShell(program), program == "source", program == ".":
		for _, arg := range args {
			t.runScript(dir, arg)
		}
	case program == "make":
		t.runMake(dir, args)
	default:
		t.runScript(dir, program)
		t.addTestCall(dir, program, args)
	}
	for i, word := range words { // another program, such as sudo or xargs, may start the tool
		for verb := range strings.FieldsSeq(outsideVerbs[toolOf(word)]) {
			if slices.Contains(words[i+1:], verb) {
				t.refuse("runs " + toolOf(word) + " " + verb)
			}
		}
	}
	return dir
}

// runScript follows the file that a word names, if that is a shell script.
func (t *target) runScript(dir, word string) {
	file := t.resolve(dir, word)
	if file == "" || t.scripts[file] {
		return
	}
	const maxScript = 1 << 20 // a larger file is a compiled tool
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() || info.Size() > maxScript {
		return
	}
	t.scripts[file] = true
	text, _ := os.ReadFile(file) // the shell cannot read it either
	if commandline.IsShellScript(text) || filepath.Ext(file) == ".sh" {
		t.runShell(dir, string(text))
	}
}

// runMake follows a call of make.
func (t *target) runMake(dir string, args []string) {
	var goals []string
	for i := 0; i < len(args); i++ {
		switch arg := args[i]; {
		case arg == "-C" && i+1 < len(args):
			i++
			dir = t.resolve(dir, args[i])
		case strings.HasPrefix(arg, "-C"), strings.HasPrefix(arg, "-f"), strings.HasPrefix(arg, "--directory"), strings.HasPrefix(arg, "--file"):
			dir = ""
		case !strings.HasPrefix(arg, "-") && !strings.Contains(arg, "="):
			goals = append(goals, arg)
		}
	}
	if dir == "" || len(goals) == 0 {
		t.refuse("calls make in a way that init cannot follow")
		return
	}
	rules := buildfiles.ReadMakeRules(dir)
	for _, name := range goals {
		t.build(rules, goal{dir, name})
	}
}

// resolve returns the existing file or folder that a word names, or "". A computed start, as in $(ROOT)/hack, is taken for the
// module's folder.
func (t *target) resolve(dir, word string) string {
	if strings.Contains(word, "$") {
		dir = t.module
		word = strings.TrimPrefix(word[strings.LastIndexAny(word, ")}")+1:], "/")
	}
	file := filepath.Join(dir, word)
	if dir == "" || word == "" || filepath.IsAbs(word) || !userfile.Exists(file) {
		return ""
	}
	return file
}
