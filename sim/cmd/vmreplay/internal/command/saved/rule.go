package saved

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// An ArgumentRule says which kinds of arguments a command or a flag takes.
type ArgumentRule struct {
	// expected names those kinds in an error.
	expected string
	kinds    []ArgumentKind
}

// The rules of all commands.
var (
	Scenarios          = ArgumentRule{"scenarios", []ArgumentKind{Path}}
	ScenariosOrFinding = ArgumentRule{"a scenario or its finding", []ArgumentKind{Path, ScenarioFinding}}
	AnyFinding         = ArgumentRule{"a scenario or a finding", []ArgumentKind{Path, ScenarioFinding, SuiteFinding}}
	OnlySuiteFinding   = ArgumentRule{"the ID or the file of a suite's finding", []ArgumentKind{SuiteFinding}}
	OnlyTrace          = ArgumentRule{"the trace of a recent vmreplay test on this machine", []ArgumentKind{Trace}}
	OperatorFolder     = ArgumentRule{"the folder of an operator", []ArgumentKind{Path}}
)

// Resolve is like the function Resolve, but returns an error for a kind that the rule does not take.
func (r ArgumentRule) Resolve(text string) (Argument, error) {
	arg, err := Resolve(text)
	if err != nil {
		return arg, err
	}
	return arg, r.Check(arg)
}

// ResolveAll calls Resolve for each argument.
func (r ArgumentRule) ResolveAll(texts []string) (all []Argument, _ error) {
	for _, text := range texts {
		arg, err := r.Resolve(text)
		if err != nil {
			return nil, err
		}
		all = append(all, arg)
	}
	return all, nil
}

// Check returns an error if the rule does not take an argument.
func (r ArgumentRule) Check(arg Argument) error {
	if slices.Contains(r.kinds, arg.Kind) {
		return nil
	}
	return fmt.Errorf("%s: expected %s, found %s: %s", arg.Text, r.expected, arg.description(), arg.remedy())
}

// RefuseFlag returns the error for a flag that applies only to scenarios.
func (a Argument) RefuseFlag(name string) error {
	return fmt.Errorf("--%s: expected a scenario, found %s, %s: remove the flag", name, a.Text, a.description())
}

func (a Argument) description() string {
	switch {
	case a.Kind == SuiteFinding:
		return fmt.Sprintf("the finding of a suite, which is the test %q in %s under a schedule", a.Race.Race.Schedule.Last().Name, a.Race.Package)
	case a.Kind == ScenarioFinding:
		return "the finding of a scenario"
	case a.Kind == Trace:
		return "the trace of a plain run"
	case userfile.Exists(a.Text):
		return "a path that holds none"
	}
	return "nothing with this name, neither in this module nor in the cache"
}

// remedy names the commands that take an argument.
func (a Argument) remedy() string {
	switch {
	case a.Kind == SuiteFinding:
		return "pass it alone to vmreplay run, show, debug or confirm, or to vmreplay test --replay or diff --prove"
	case a.Kind == ScenarioFinding:
		return "pass it alone to vmreplay run, show, debug, confirm or export, or to vmreplay diff --prove"
	case a.Kind == Trace:
		return "vmreplay show " + a.Text + " repeats its tests, and vmreplay debug stops in one"
	case userfile.Exists(a.Text):
		return "pass a file or a trace of vmreplay test, or use vmreplay run for a scenario"
	}
	return "repeat the command that printed it"
}

// ScenarioFiles returns the files, folders or names that arguments mean to a command that runs scenarios. For the ID of a
// finding, which must come alone, it completes s with the settings of the search. The warning may be empty.
func ScenarioFiles(s *scenariofiles.Selection, texts []string) (paths []string, warning string, _ error) {
	if _, err := ScenariosOrFinding.ResolveAll(texts); err != nil {
		return nil, "", err
	}
	if len(texts) == 1 {
		path, record, err := scenariofiles.ResolveFinding(s, texts[0])
		return []string{path}, record.Warning(), err
	}
	if i := slices.IndexFunc(texts, scenariofiles.NamesFinding); i >= 0 {
		return nil, "", fmt.Errorf("%s: expected the ID of a finding alone, found %d arguments: replay one finding at a time", texts[i], len(texts))
	}
	return texts, "", nil
}
