package operator

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// AnswersKey is the key of the answers in the project file.
const AnswersKey = "answers"

// Blank marks what the user has to fill in.
const Blank = "<FILL IN>"

// An Answer is one entry under the key "answers" of vmreplay.yaml. Paths of the repository are absolute.
//
// An answer adds one input to those that discovery has found, and replaces nothing else. For example,
//
//	answers:
//	  - {file: /etc/shop/version, value: 1.2.0}
//
// gives the operator's pod one more file, while its arguments and variables still follow the manifests. A question of
// try prints such an entry with a Blank in the place of what only the user knows.
type Answer struct {
	Pos  syntax.Pos
	Args []string
	// Env is the name of a variable, and File a path in the container. Value is the content of either, unless the file
	// is a copy of the repository's file or folder From.
	Env, File, Value, From string
	ChartValues            map[string]any
	Installation, Main     string
	Object, Sample         Manifests
	// Optional turns off the warning that no run has used the answer.
	Optional bool `json:",omitempty"`
}

// Manifests are written in the answer, or else in a file of the repository.
type Manifests struct {
	Content map[string]any
	Path    string
}

// IsSet reports whether the answer has the field.
func (m *Manifests) IsSet() bool { return m.Content != nil || m.Path != "" }

// A List holds the answers in the order of the file.
type List []Answer

// Paths returns the files and folders whose content the answers supply.
func (l List) Paths() (all []string) {
	for _, a := range l {
		all = append(all, a.From, a.Object.Path, a.Sample.Path)
	}
	return slices.DeleteFunc(all, func(path string) bool { return path == "" })
}

// Installation returns the answer that names the installation. Its fields are empty if there is none.
func (l List) Installation() Answer {
	return l.first(func(a Answer) bool { return a.Installation != "" })
}

// Main is like Installation, for the operator's main package.
func (l List) Main() Answer { return l.first(func(a Answer) bool { return a.Main != "" }) }

// FirstWithChartValues is like Installation, for chart values.
func (l List) FirstWithChartValues() Answer {
	return l.first(func(a Answer) bool { return a.ChartValues != nil })
}

// Passing is like Installation, for the answer that passes a flag. name has no dashes.
func (l List) Passing(name string) Answer {
	return l.first(func(a Answer) bool {
		return name != "" && slices.ContainsFunc(a.Args, func(arg string) bool { return FlagName(arg) == name })
	})
}

func (l List) first(matches func(Answer) bool) Answer {
	if i := slices.IndexFunc(l, matches); i >= 0 {
		return l[i]
	}
	return Answer{}
}

// FlagName returns the name, without dashes, of the flag that an argument sets, or "".
func FlagName(arg string) string {
	if !strings.HasPrefix(arg, "-") {
		return ""
	}
	name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
	return name
}

// ChartValues returns the chart values of all answers, or nil.
func (l List) ChartValues() (all map[string]any) {
	for _, a := range l {
		all = merge(all, a.ChartValues)
	}
	return all
}

func merge(base, over map[string]any) map[string]any {
	if over == nil {
		return base
	}
	merged := map[string]any{}
	maps.Copy(merged, base)
	for key, value := range over {
		if inner, is := value.(map[string]any); is {
			known, _ := merged[key].(map[string]any)
			value = merge(known, inner)
		}
		merged[key] = value
	}
	return merged
}

// ChartPaths returns the sorted, dotted paths of the answer's chart values.
func (a *Answer) ChartPaths() []string { return leaves("", a.ChartValues) }

func leaves(prefix string, values map[string]any) (all []string) {
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if inner, is := values[key].(map[string]any); is && len(inner) > 0 {
			all = append(all, leaves(prefix+key+".", inner)...)
		} else {
			all = append(all, prefix+key)
		}
	}
	return all
}

// subjects names the inputs that an answer sets. Two answers conflict if they share one.
func (a *Answer) subjects() (all []string) {
	for _, arg := range a.Args {
		if name := "the flag --" + FlagName(arg); FlagName(arg) != "" && !slices.Contains(all, name) { // one answer may repeat a flag
			all = append(all, name)
		}
	}
	for _, value := range a.ChartPaths() {
		all = append(all, "the chart value "+value)
	}
	switch {
	case len(subcommand(a.Args)) > 0:
		return append(all, "the subcommand")
	case a.Env != "":
		return []string{"the variable " + a.Env}
	case a.File != "":
		return []string{"the file " + path.Clean(a.File)}
	case a.Installation != "":
		return []string{"the installation"}
	case a.Main != "":
		return []string{"the main package"}
	}
	return all
}
