package checkout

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

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

//go:embed bindings/client-go.go.tmpl
var clientGoTemplate string

//go:embed bindings/controller-runtime.go.tmpl
var controllerRuntimeTemplate string

//go:embed bindings/main.go.tmpl
var mainTemplate string

// styleMain is the binding style for package main. Such a binding runs the whole program instead of
// building a controller.
const styleMain = "main"

var styles = map[string]string{"client-go": clientGoTemplate, "controller-runtime": controllerRuntimeTemplate, styleMain: mainTemplate}

// Styles returns the sorted names of the binding styles that Bind supports.
func Styles() []string { return slices.Sorted(maps.Keys(styles)) }

// Fit renders a complete binding template for the current contents of a source tree. In the
// template, {{if has "FILE" "TEXT"}} tests whether a file of the module contains a text.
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
	return render(text, template.FuncMap{"has": has}, nil)
}

func render(text string, functions template.FuncMap, data any) ([]byte, error) {
	t, err := template.New("binding").Funcs(functions).Parse(text)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err = t.Execute(&b, data)
	return b.Bytes(), err
}

// Bind returns a starter binding, the test file that builds the controller, for the source tree's
// package. It compiles as it is, and its comments say what to fill in. For the style "main", pod
// supplies the pod's settings.
func Bind(tree Tree, style string, pod agent.Pod) ([]byte, error) {
	text, ok := styles[style]
	if !ok {
		return nil, nearest.Unknown("--style: unknown style", style, Styles())
	}
	tool, err := tree.goTool("")
	if err != nil {
		return nil, err
	}
	m, err := tool.OwnPackage()
	if err != nil {
		return nil, err
	}
	if (m.Name == "main") != (style == styleMain) {
		return nil, fmt.Errorf("--package: %s has package %s: use --style main for package main, and another style for a package that builds a controller", tree.Package, m.Name)
	}
	data := struct {
		Name, Package, Folder, Program string
		Pod                            agent.Pod
	}{m.Name, m.ImportPath, tree.Package, discover.ProgramName, agent.Pod{
		Command: pod.Command, Args: append([]string{}, pod.Args...), Certificates: append([]string{}, pod.Certificates...), Namespace: cmp.Or(pod.Namespace, "default"), ServiceAccount: cmp.Or(pod.ServiceAccount, "default"),
		Env: maps.Collect(maps.All(pod.Env)), Files: maps.Collect(maps.All(pod.Files)), Services: maps.Collect(maps.All(pod.Services)),
		Secrets: maps.Collect(maps.All(pod.Secrets)), Image: maps.Collect(maps.All(pod.Image)), WorkingDir: cmp.Or(pod.WorkingDir, "/"),
		CertificateFiles: pod.CertificateFiles,
	}}
	filled, err := render(text, nil, data)
	if err != nil {
		return nil, err
	}
	return format.Source(filled)
}
