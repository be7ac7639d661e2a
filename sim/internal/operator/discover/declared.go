package discover

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// declared returns the declarations of the operator's program. It parses the source at the first call.
func (o *Operator) declared() *gocode.ProgramDeclarations {
	if o.repo == nil {
		return &gocode.ProgramDeclarations{}
	}
	if o.declarations == nil {
		o.declarations = o.repo.Code.DeclarationsOf(o.Programs[0].Dir)
	}
	return o.declarations
}

// DeclaredFlags returns the flags that the operator's program declares.
func DeclaredFlags(o *Operator) []gocode.Flag { return o.declared().Flags }

// LacksFlag reports whether a flag has neither a default nor a value in the pod. A boolean flag always has a value. A
// chart with an empty value passes the flag without one, as in --region=.
func LacksFlag(o *Operator, f gocode.Flag) bool {
	for _, arg := range slices.Backward(o.Pod.Args) {
		if commandline.FlagName(arg) == f.Name {
			return f.Type != "Bool" && f.Zero && strings.TrimLeft(arg, "-") == f.Name+"="
		}
	}
	return f.Type != "Bool" && f.Zero
}

// FlagDeclaration returns the place where the program declares a flag. The file is relative to Dir.
func FlagDeclaration(o *Operator, f gocode.Flag) (file string, line int) {
	at := o.declared().FlagAt[f.Name]
	file, _ = filepath.Rel(o.Dir, source.PathOf(at)) // cannot fail: the file is below Dir
	return filepath.ToSlash(file), source.Line(at)
}

// Subcommands returns the subcommands that the program declares with cobra, urfave/cli, kingpin or kong, or compares
// with its first argument. It returns none if the pod's arguments begin with one.
func Subcommands(o *Operator) []string {
	all := o.declared().Subcommands
	if len(o.Pod.Args) > 0 && slices.Contains(all, o.Pod.Args[0]) {
		return nil
	}
	// The root command has the name of the program.
	return slices.DeleteFunc(slices.Clone(all), func(name string) bool {
		return o.Pod.Command != "" && name == path.Base(o.Pod.Command) || slices.Contains(o.repo.ProjectNames, name)
	})
}

// DeclaredVariables returns the environment variables that the program's source reads by a constant name, or names in a
// struct tag such as `env:"REGION"`. A run does not show all of them: the libraries for such tags copy the whole
// environment, and a process that crashes reports no reads.
func DeclaredVariables(o *Operator) []string { return o.declared().Environment }
