package expr

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/ext"
)

// A World provides the objects that an expression reads. The returned values are shared and must
// not be modified.
type World interface {
	// Object returns an object as decoded JSON, or nil if it does not exist. The key is
	// "namespace/name" or "name".
	Object(kind, key string) map[string]any
	// Objects returns all objects of a kind, sorted by key.
	Objects(kind string) []map[string]any
	// Count returns how many objects of a kind exist. It should take constant time, because a check is evaluated after each write.
	Count(kind string) int
}

// An Env compiles expressions over one set of kinds. It may be shared between
// goroutines.
type Env struct {
	cel     *cel.Env
	kinds   []Kind
	readers map[string]reader // what each function reads, by function name
	words   []string          // all callable names, sorted
}

// envs caches environments by their kinds. Declaring CEL's standard library takes milliseconds, and
// most callers use the same kinds.
var envs sync.Map // string -> *Env

// NewEnv returns the environment for the given kinds. It fails if two kinds have the same function
// name, or if CEL already defines that name.
func NewEnv(kinds []Kind) (*Env, error) {
	kinds = slices.Clone(kinds)
	slices.SortFunc(kinds, func(a, b Kind) int { return strings.Compare(a.Name, b.Name) })
	id := fmt.Sprintf("%#v", kinds)
	if known, ok := envs.Load(id); ok {
		return known.(*Env), nil
	}
	env, err := newEnv(kinds)
	if err != nil {
		return nil, err
	}
	known, _ := envs.LoadOrStore(id, env)
	return known.(*Env), nil
}

// standard returns the CEL environment without any kinds.
var standard = sync.OnceValues(func() (*cel.Env, error) {
	return cel.NewEnv(
		cel.OptionalTypes(),
		cel.CrossTypeNumericComparisons(true), // decoded JSON mixes int64 and float64
		ext.Strings(),
		ext.Encoders(), // for the data of Secrets
	)
})

// reserved lists CEL's reserved words and this package's generic functions.
var reserved = strings.Fields("as break const continue else false for function if import in let loop namespace null package return true var void while object objects")

var taken = sync.OnceValue(func() []string {
	base, err := standard()
	if err != nil {
		return nil // the error is dropped here because NewEnv reports it
	}
	return append(callable(base), reserved...)
})

// IsFree reports whether name is a valid function name that CEL does not already use.
func IsFree(name string) bool { return isName(name) && !slices.Contains(taken(), name) }

func newEnv(kinds []Kind) (*Env, error) {
	base, err := standard()
	if err != nil {
		return nil, fmt.Errorf("preparing CEL: %w", err)
	}
	env := &Env{kinds: kinds, readers: map[string]reader{}, words: append(callable(base), anyObject, allObjects)}
	options := []cel.EnvOption{
		function(anyObject, cel.DynType, cel.StringType, cel.StringType),
		function(allObjects, cel.ListType(cel.DynType), cel.StringType),
	}
	for _, k := range kinds {
		for _, name := range []string{k.Func, k.Alias} {
			if name == "" {
				continue
			}
			if err := env.claim(k, name); err != nil {
				return nil, err
			}
			options = append(options, function(name, cel.DynType, cel.StringType), function(Plural(name), cel.ListType(cel.DynType)))
		}
	}
	for _, k := range kinds { // CEL reserves "namespace" but not "namespaces"
		one := strings.ToLower(k.Kind)
		if all := Plural(one); k.Standard && !IsFree(one) && env.readers[all].kind.Name == "" {
			env.readers[all] = reader{kind: k, list: true}
			options = append(options, function(all, cel.ListType(cel.DynType)))
		}
	}
	env.words = slices.Sorted(slices.Values(slices.AppendSeq(env.words, maps.Keys(env.readers))))
	env.cel, err = base.Extend(options...)
	if err != nil {
		return nil, fmt.Errorf("declaring the kinds' functions in CEL: %w", err)
	}
	return env, nil
}

// claim reserves a function name and its plural for a kind.
func (e *Env) claim(k Kind, function string) error {
	if !isName(function) {
		return fmt.Errorf("kind %s: the function %q is not a valid CEL name: expected letters, digits and _", k.Name, function)
	}
	for _, name := range []string{function, Plural(function)} {
		if other, taken := e.readers[name]; taken {
			return fmt.Errorf("kinds %s and %s both claim the function %s: rename one of them", other.kind.Name, k.Name, name)
		}
		if slices.Contains(e.words, name) {
			return fmt.Errorf("kind %s: %s is a function of CEL itself: choose another name", k.Name, name)
		}
		e.readers[name] = reader{kind: k, list: name != function}
	}
	return nil
}

// function declares the signature of a function that reads objects. Its implementation is never
// called, because Compile replaces each call with a read of the World.
func function(name string, result *cel.Type, args ...*cel.Type) cel.EnvOption {
	unplanned := func(...ref.Val) ref.Val { return types.NewErr("the objects cannot be read here") }
	return cel.Function(name, cel.Overload(name+"_read", args, result, cel.FunctionBinding(unplanned)))
}

// callable lists CEL's named functions and macros. It omits operators, whose names are not
// identifiers.
func callable(env *cel.Env) []string {
	var words []string
	for name := range env.Functions() {
		if isName(name) {
			words = append(words, name)
		}
	}
	for _, m := range env.Macros() {
		if isName(m.Function()) {
			words = append(words, m.Function())
		}
	}
	slices.Sort(words)
	return slices.Compact(words)
}

func isName(s string) bool {
	for i, r := range s {
		letter := r == '_' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z'
		if !letter && (i == 0 || r < '0' || r > '9') {
			return false
		}
	}
	return s != ""
}
