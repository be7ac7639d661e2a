package helm

import (
	"slices"
	"strings"
	"text/template/parse"

	chart "helm.sh/helm/v4/pkg/chart/v2"
)

// This file finds the values that templates read. It looks at their syntax, because a render would show only the reads in the
// branches that the present values select.

// addTemplates adds the keys that the templates of a chart read.
func (k *valueKey) addTemplates(c *chart.Chart) {
	for _, file := range slices.Concat(c.Templates, c.Files) { // the function tpl can render any file
		k.addTemplate(string(file.Data))
	}
}

// addTemplatesIn adds the keys that the texts within a value read if a template passes them to tpl.
func (k *valueKey) addTemplatesIn(value any) {
	switch v := value.(type) {
	case string:
		k.addTemplate(v)
	case []any:
		for _, item := range v {
			k.addTemplatesIn(item)
		}
	case map[string]any:
		for _, item := range v {
			k.addTemplatesIn(item)
		}
	}
}

func (k *valueKey) addTemplate(text string) {
	if !strings.Contains(text, valuesField) {
		return
	}
	file, defined := parse.New(""), map[string]*parse.Tree{}
	file.Mode = parse.SkipFuncCheck
	if _, err := file.Parse(text, "", "", defined); err != nil { // Helm cannot render such a text either
		return
	}
	for _, tree := range defined {
		r := &templateReader{values: k, variables: map[string]*valueKey{}}
		r.list(tree.Root, nil)
	}
}

// valuesField is the field of a template's context that holds the values.
const valuesField = "Values"

// A templateReader adds the keys that one template reads. Its methods return the key that an expression stands for, or nil
// if that is no value of the chart. dot is such a key too.
type templateReader struct {
	values    *valueKey
	variables map[string]*valueKey
}

// useWhole records that a template prints a value, or hands it to code that may read any key below it.
func useWhole(keys ...*valueKey) {
	for _, k := range keys {
		if k != nil {
			k.isFreeForm = true
		}
	}
}

func (r *templateReader) list(list *parse.ListNode, dot *valueKey) {
	if list == nil {
		return
	}
	for _, node := range list.Nodes {
		switch n := node.(type) {
		case *parse.ActionNode:
			if result := r.pipeline(n.Pipe, dot); len(n.Pipe.Decl) == 0 {
				useWhole(result)
			}
		case *parse.IfNode:
			r.pipeline(n.Pipe, dot)
			r.list(n.List, dot)
			r.list(n.ElseList, dot)
		case *parse.WithNode:
			r.list(n.List, r.pipeline(n.Pipe, dot))
			r.list(n.ElseList, dot)
		case *parse.RangeNode:
			useWhole(r.pipeline(n.Pipe, dot))
			r.list(n.List, nil)
			r.list(n.ElseList, dot)
		case *parse.TemplateNode:
			useWhole(r.pipeline(n.Pipe, dot))
		}
	}
}

func (r *templateReader) pipeline(pipe *parse.PipeNode, dot *valueKey) (result *valueKey) {
	if pipe == nil {
		return nil
	}
	for _, command := range pipe.Cmds {
		result = r.command(command, dot, result)
	}
	for _, variable := range pipe.Decl {
		name := variable.Ident[0]
		if earlier := r.variables[name]; pipe.IsAssign || earlier != nil { // a later use could mean either value
			useWhole(earlier, result)
		}
		r.variables[name] = result
	}
	return result
}

// command is given the result of the previous command of its pipeline as piped.
func (r *templateReader) command(command *parse.CommandNode, dot, piped *valueKey) *valueKey {
	var keys []*valueKey
	for _, arg := range command.Args {
		if key := r.operand(arg, dot); key != nil {
			keys = append(keys, key)
		}
	}
	if piped != nil {
		keys = append(keys, piped)
	}
	function, isCall := command.Args[0].(*parse.IdentifierNode)
	if isCall && function.Ident != "dict" && slices.ContainsFunc(command.Args, namesValues) { // as in index $ "Values"
		useWhole(r.values)
	}
	if len(keys) == 0 {
		return nil
	}
	if !isCall && len(command.Args) == 1 {
		return keys[0]
	}
	// The reads of a named template that gets the values in a new context count where that template is defined.
	if isCall && function.Ident == "dict" && slices.ContainsFunc(command.Args, namesValues) {
		keys = slices.DeleteFunc(keys, func(k *valueKey) bool { return k == r.values })
	} else if isCall {
		if result, isKnown := call(function.Ident, command.Args[1:], keys); isKnown {
			return result
		}
	}
	useWhole(keys...)
	return nil
}

func namesValues(arg parse.Node) bool {
	text, isText := arg.(*parse.StringNode)
	return isText && text.Text == valuesField
}

// call returns the result of a function that only tests or selects values. keys are those among its arguments.
func call(function string, args []parse.Node, keys []*valueKey) (result *valueKey, isKnown bool) {
	var names []string
	for _, arg := range args {
		if text, isText := arg.(*parse.StringNode); isText {
			names = append(names, text.Text)
		}
	}
	switch function {
	case "and":
		return keys[len(keys)-1], true
	case "not", "empty", "kindIs":
		return nil, true
	case "default", "or", "required":
		return keys[0], len(keys) == 1
	case "index", "get", "hasKey":
		if len(keys) == 1 && len(names) > 0 && len(names) == len(args)-1 {
			return keys[0].at(names...), true
		}
	}
	return nil, false
}

func (r *templateReader) operand(node parse.Node, dot *valueKey) *valueKey {
	switch n := node.(type) {
	case *parse.DotNode:
		return dot
	case *parse.FieldNode:
		return r.fields(dot, n.Ident)
	case *parse.VariableNode:
		return r.fields(r.variables[n.Ident[0]], n.Ident[1:])
	case *parse.ChainNode:
		return r.fields(r.operand(n.Node, dot), n.Field)
	case *parse.PipeNode:
		return r.pipeline(n, dot)
	}
	return nil
}

// fields follows a chain of fields. A named template may get the context under any name, as in .context.Values.image.
func (r *templateReader) fields(from *valueKey, names []string) *valueKey {
	if at := slices.Index(names, valuesField); at >= 0 {
		from, names = r.values, names[at+1:]
	}
	if from == nil {
		return nil
	}
	if len(names) > 0 && names[0] == "AsMap" { // a method of Helm's values
		names = names[1:]
	}
	return from.at(names...)
}
