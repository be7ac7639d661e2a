package commandline

import (
	"slices"
	"strconv"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"
)

// A scope holds the variables at one line of a script. It implements expand.WriteEnviron.
type scope struct {
	args      []string
	variables map[string]expand.Variable
	// unknown holds the variables whose values depend on a command or a condition.
	unknown map[string]bool
	// exported holds the variables that the program inherits, and changed those that the script has set.
	exported, changed map[string]bool
	// readUnknown reports that the current expansion has read an unknown variable.
	readUnknown bool
}

func newScope(args []string, env map[string]string) *scope {
	s := &scope{args: args, variables: map[string]expand.Variable{}, unknown: map[string]bool{}, exported: map[string]bool{}, changed: map[string]bool{}}
	for name, value := range env {
		s.variables[name], s.exported[name] = text(value), true
	}
	return s
}

func text(value string) expand.Variable {
	return expand.Variable{Set: true, Kind: expand.String, Str: value}
}

// Get implements expand.Environ.
func (s *scope) Get(name string) expand.Variable {
	s.readUnknown = s.readUnknown || s.unknown[name]
	if n, err := strconv.Atoi(name); err == nil && n >= 1 && n <= len(s.args) {
		return text(s.args[n-1])
	}
	if name == "@" || name == "*" {
		return expand.Variable{Set: true, Kind: expand.Indexed, List: append([]string{}, s.args...)}
	}
	return s.variables[name]
}

// Each implements expand.Environ. Only ${!PREFIX*} lists variables, and its result is not known.
func (s *scope) Each(func(string, expand.Variable) bool) { s.readUnknown = true }

// Set implements expand.WriteEnviron.
func (s *scope) Set(name string, v expand.Variable) error {
	s.variables[name], s.unknown[name], s.changed[name] = v, s.readUnknown, true
	return nil
}

// fields expands a word into arguments. Without further configuration, package expand runs no command and reads no
// folder.
func (s *scope) fields(words ...*syntax.Word) (_ []string, known bool) {
	s.readUnknown = false
	all, err := expand.Fields(&expand.Config{Env: s}, words...)
	if err != nil || s.readUnknown {
		return nil, false
	}
	return all, true
}

// apply records what a command does to the variables.
func (s *scope) apply(command syntax.Command) {
	switch c := command.(type) {
	case *syntax.CallExpr:
		if len(c.Args) > 0 {
			s.call(c.Args)
			return
		}
		for _, a := range c.Assigns {
			s.assign(a, false)
		}
	case *syntax.DeclClause:
		for _, a := range c.Args {
			s.assign(a, c.Variant.Value == "export")
		}
	default:
		syntax.Walk(command, func(n syntax.Node) bool {
			if a, is := n.(*syntax.Assign); is && a.Name != nil {
				s.unknown[a.Name.Value] = true
			}
			return true
		})
	}
}

// call records the effect of a simple command: shift changes the arguments, and ${NAME:=default} assigns.
func (s *scope) call(words []*syntax.Word) {
	line, _ := s.fields(words...)
	if len(line) > 0 && line[0] == "shift" {
		n, err := strconv.Atoi(line[len(line)-1])
		if err != nil {
			n = 1
		}
		s.args = s.args[min(max(n, 0), len(s.args)):]
	}
}

func (s *scope) assign(a *syntax.Assign, export bool) {
	if a.Name == nil { // an option, as in "declare -r"
		return
	}
	name := a.Name.Value
	s.exported[name] = s.exported[name] || export
	if a.Naked {
		return
	}
	before, wasUnknown := s.variables[name], s.unknown[name]
	if !a.Append {
		before, wasUnknown = expand.Variable{}, false
	}
	value, known := s.valueOf(a)
	value.Str, value.List = before.Str+value.Str, slices.Concat(before.List, value.List)
	s.variables[name], s.unknown[name], s.changed[name] = value, wasUnknown || !known, true
}

func (s *scope) valueOf(a *syntax.Assign) (_ expand.Variable, known bool) {
	if a.Array != nil {
		var words []*syntax.Word
		for _, element := range a.Array.Elems {
			if element.Value != nil {
				words = append(words, element.Value)
			}
		}
		list, known := s.fields(words...)
		return expand.Variable{Set: true, Kind: expand.Indexed, List: list}, known
	}
	s.readUnknown = false
	value, err := expand.Literal(&expand.Config{Env: s}, a.Value)
	return text(value), err == nil && !s.readUnknown && a.Index == nil
}

// exportedValues returns the known variables that the script has set for the program.
func (s *scope) exportedValues() map[string]string {
	values := map[string]string{}
	for name := range s.changed {
		if v := s.variables[name]; s.exported[name] && !s.unknown[name] && v.Kind == expand.String {
			values[name] = v.Str
		}
	}
	return values
}
