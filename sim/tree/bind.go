package tree

import (
	"bytes"
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"go/format"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"text/template"

	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story/nearest"
)

//go:embed bindings/client-go.go.tmpl
var clientGo string

//go:embed bindings/controller-runtime.go.tmpl
var controllerRuntime string

//go:embed bindings/main.go.tmpl
var wholeProgram string

// styleMain is for programs, whose package no test can build a controller in.
const styleMain = "main"

var styles = map[string]string{"client-go": clientGo, "controller-runtime": controllerRuntime, styleMain: wholeProgram}

// Styles are the ways to build a controller that Bind knows, sorted.
func Styles() []string { return slices.Sorted(maps.Keys(styles)) }

// Fit is a complete binding as this state of the tree needs it: {{if has "FILE" "TEXT"}} asks
// what stands in a file there.
func Fit(tree Tree, text string) ([]byte, error) {
	if err := tree.check(); err != nil {
		return nil, err
	}
	has := func(file, part string) (bool, error) {
		found, err := os.ReadFile(filepath.Join(tree.moduleDir(), file))
		if errors.Is(err, os.ErrNotExist) {
			err = nil
		}
		return bytes.Contains(found, []byte(part)), err
	}
	return fill(text, template.FuncMap{"has": has}, nil)
}

func fill(text string, functions template.FuncMap, data any) ([]byte, error) {
	t, err := template.New("binding").Funcs(functions).Parse(text)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err = t.Execute(&b, data)
	return b.Bytes(), err
}

// Bind is a binding to start from, for the tree's package: it compiles there, and
// its comments say what to put where. A whole program is given a pod, if one is known.
func Bind(tree Tree, style string, pod lockstep.Pod) ([]byte, error) {
	text, ok := styles[style]
	if !ok {
		return nil, nearest.Unknown("--style: unknown style", style, Styles())
	}
	if err := tree.check(); err != nil {
		return nil, err
	}
	m, err := tree.find()
	if err != nil {
		return nil, err
	}
	if (m.packageName == "main") != (style == styleMain) {
		return nil, fmt.Errorf("--package: %s has package %s: --style main runs a program as it is, the others are for the package in which a controller is built", tree.Package, m.packageName)
	}
	data := struct {
		Name, Package, Folder, Program string
		Pod                            lockstep.Pod
	}{m.packageName, m.importPath, tree.Package, discover.ProgramName, lockstep.Pod{
		Command: pod.Command, Args: append([]string{}, pod.Args...), Certificates: append([]string{}, pod.Certificates...), Namespace: cmp.Or(pod.Namespace, "default"), ServiceAccount: cmp.Or(pod.ServiceAccount, "default"),
		Env: maps.Collect(maps.All(pod.Env)), Files: maps.Collect(maps.All(pod.Files)), Services: maps.Collect(maps.All(pod.Services)),
		Secrets: maps.Collect(maps.All(pod.Secrets)), Image: maps.Collect(maps.All(pod.Image)), WorkingDir: cmp.Or(pod.WorkingDir, "/"),
	}}
	filled, err := fill(text, nil, data)
	if err != nil {
		return nil, err
	}
	return format.Source(filled)
}
