package commandline

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// A ScriptStart is what the shell script of a container does to start its program.
type ScriptStart struct {
	// Line is the program and its arguments. The first word is "" if the script does not tell the program's name.
	Line []string
	// Unknown are the arguments that Line lacks, as the script has them. Their values depend on a command or a
	// condition.
	Unknown []string
	// Exported are the variables that the script sets for the program.
	Exported map[string]string
}

// ReadStartScript finds the command that starts the program: the first exec that no condition guards, or else the last command of
// the script. args and env are the script's arguments and environment.
//
// ReadStartScript executes nothing. For example, with the argument --verbose, this script starts
// "./manager --port=80 --verbose", and the flag --peer is unknown:
//
//	PORT=${PORT:-80}
//	exec ./manager --port="$PORT" --peer="$(hostname)" "$@"
func ReadStartScript(text string, args []string, env map[string]string) (*ScriptStart, error) {
	file, err := syntax.NewParser().Parse(strings.NewReader(text), "")
	if err != nil {
		return nil, fmt.Errorf("expected a shell script, found a syntax error at line %w", err)
	}
	s, commands := newScope(args, env), unconditional(file.Stmts)
	for i, command := range commands {
		call, _ := command.(*syntax.CallExpr)
		switch {
		case call != nil && len(call.Args) > 1 && call.Args[0].Lit() == "exec":
			return s.start(call.Assigns, call.Args[1:]), nil
		case call != nil && len(call.Args) > 0 && i == len(commands)-1 && !isBuiltin(call.Args[0].Lit()):
			return s.start(call.Assigns, call.Args), nil
		}
		s.apply(command)
	}
	return nil, errors.New("expected an exec or a last command that starts the program, found none outside conditions and loops")
}

// isBuiltin reports whether a script's last command is one with which the shell itself ends.
func isBuiltin(name string) bool { return name == "wait" || name == "exit" }

// unconditional returns the commands that a successful run of the statements executes in order.
func unconditional(statements []*syntax.Stmt) (all []syntax.Command) {
	for _, statement := range statements {
		if chain, is := statement.Cmd.(*syntax.BinaryCmd); is && chain.Op == syntax.AndStmt && isStep(chain.X) {
			all = append(all, unconditional([]*syntax.Stmt{chain.X, chain.Y})...)
		} else if statement.Cmd != nil {
			all = append(all, statement.Cmd)
		}
	}
	return all
}

// isStep reports whether the left side of && is meant to succeed, unlike a test.
func isStep(statement *syntax.Stmt) bool {
	switch command := statement.Cmd.(type) {
	case *syntax.BinaryCmd:
		return command.Op == syntax.AndStmt && isStep(command.X) && isStep(command.Y)
	case *syntax.CallExpr:
		return len(command.Args) == 0 || command.Args[0].Lit() != "[" && command.Args[0].Lit() != "test"
	}
	return false
}

// start expands the command that starts the program.
func (s *scope) start(assignments []*syntax.Assign, words []*syntax.Word) *ScriptStart {
	started := &ScriptStart{}
	for i, word := range words {
		fields, known := s.fields(word)
		switch last := len(started.Line) - 1; {
		case i == 0 && len(fields) == 0:
			started.Line = []string{""}
		case known:
			started.Line = append(started.Line, fields...)
		case last > 0 && takesValue(words[i-1].Lit()) && !strings.HasPrefix(strings.TrimLeft(printed(word), `"'`), "-"):
			started.Unknown = append(started.Unknown, started.Line[last], printed(word))
			started.Line = slices.Delete(started.Line, last, last+1)
		default:
			started.Unknown = append(started.Unknown, printed(word))
		}
	}
	for _, a := range assignments {
		s.assign(a, true)
	}
	started.Exported = s.exportedValues()
	return started
}

// takesValue reports whether an argument is a flag whose value may be the next argument.
func takesValue(arg string) bool { return strings.HasPrefix(arg, "-") && !strings.Contains(arg, "=") }

func printed(word *syntax.Word) string {
	var text strings.Builder
	_ = syntax.NewPrinter().Print(&text, word) // a Builder does not fail
	return text.String()
}
