package operator

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver"
)

// A declaration is a custom kind as Go has it: who generates his CustomResourceDefinitions
// has them in no file.
type declaration struct {
	kind     string
	versions []string
	cluster  bool // it has no namespace
	status   bool // it has one, which is written by itself
}

var (
	versionFolder = regexp.MustCompile(`^v\d+((alpha|beta)\d+)?$`)
	typeOfKind    = regexp.MustCompile(`(?m)((?:^//.*\n|^\n)*)^type (\w+) struct \{\n((?:\t.*\n|\n)*)\}`)
)

// Declared makes a definition of a custom kind whose Go type is in one of several folders; nil
// means that there is none. It has no schema: all is allowed.
func Declared(folders []string, of apischema.GroupResource) map[string]any {
	for _, dir := range folders {
		if d := declarations(dir, of.Group)[of.Resource]; d != nil {
			return d.definition(of)
		}
	}
	return nil
}

// declared are definitions of the kinds that a repository has examples and Go types of, but
// installs none of: its tests define them, an API server of its own serves them, or the program
// makes the definitions. Those are made of the Go types alone; of a group without any definition,
// they are of all kinds, of which some may have no example.
func (t *tree) declared(kinds []Object) (tested, typed []Object) {
	looked := map[apischema.GroupKind]bool{}
	groups := map[string]bool{}
	for _, o := range t.objects {
		of := o.GroupVersionKind().GroupKind()
		if looked[of] || !strings.Contains(of.Group, ".") || !t.locateObject(o).isExample() || t.locateObject(o).isProposal() || isOf(nil, of.Group) || served(kinds, o) {
			continue
		}
		looked[of] = true
		tested = append(tested, t.tested(o)...)
		groups[of.Group] = true
	}
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		var defined []Object // by whomever
		for _, o := range t.objects {
			if isOf([]Object{o}, group) && defines(o) {
				defined = append(defined, o)
			}
		}
		its := declarations(t.dir, group)
		for _, resource := range slices.Sorted(maps.Keys(its)) {
			kind := apischema.GroupKind{Group: group, Kind: its[resource].kind}
			isDefined := slices.ContainsFunc(defined, func(d Object) bool { return d.GetName() == resource+"."+group })
			if isDefined || len(defined) > 0 && !looked[kind] {
				continue
			}
			content := its[resource].definition(apischema.GroupResource{Group: group, Resource: resource})
			typed = append(typed, Object{Unstructured: unstructured.Unstructured{Object: content}})
		}
	}
	t.label(tested)
	return tested, typed
}

// isOf says that a group is Kubernetes' own, or has definitions.
func isOf(kinds []Object, group string) bool {
	return slices.ContainsFunc(apiserver.Builtin(), func(r apiserver.Resource) bool { return r.Group == group }) ||
		slices.ContainsFunc(kinds, func(k Object) bool {
			its, _, _ := unstructured.NestedString(k.Object, "spec", "group")
			return its == group
		})
}

// declarations are the kinds of a group by their resources. They are in folders that are called as
// a version, of packages that are of the group.
func declarations(dir, group string) map[string]*declaration {
	all := map[string]*declaration{}
	// In a constant, a marker, or a GroupVersion: fields called Group may refer to others'.
	called := regexp.MustCompile(`(?im)((^|[^.])group(name)?\s*:?=\s*"?|GroupVersion\{\s*Group:\s*")` + regexp.QuoteMeta(group) + `\b`)
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error { // all takes what can be read
		switch {
		case err != nil || !entry.IsDir():
			return nil //nolint:nilerr // what cannot be read declares nothing
		case slices.Contains(skippedFolders, entry.Name()) && path != dir:
			return fs.SkipDir
		case versionFolder.MatchString(entry.Name()) && says(called, group, path, filepath.Dir(path)):
			readTypes(path, all)
		}
		return nil
	})
	return all
}

// says tells whether a Go file of some folders has such a text, with that word in it. Tests do not count.
func says(text *regexp.Regexp, word string, folders ...string) bool {
	for _, dir := range folders {
		files, _ := filepath.Glob(filepath.Join(dir, "*.go")) // the pattern is right
		for _, file := range files {
			if content, err := os.ReadFile(file); err == nil && !strings.HasSuffix(file, "_test.go") && bytes.Contains(content, []byte(word)) && text.Match(content) {
				return true
			}
		}
	}
	return false
}

// readTypes takes the kinds of the package of one version: types with metadata, of which there
// are lists.
func readTypes(dir string, all map[string]*declaration) {
	files, _ := filepath.Glob(filepath.Join(dir, "*.go")) // the pattern is right
	var text strings.Builder
	for _, file := range files {
		if content, err := os.ReadFile(file); err == nil && !strings.HasSuffix(file, "_test.go") {
			text.Write(content)
		}
	}
	for _, m := range typeOfKind.FindAllStringSubmatch(text.String(), -1) {
		markers, kind, fields := m[1], m[2], m[3]
		if !strings.Contains(fields, "ObjectMeta") || !strings.Contains(text.String(), "\ntype "+kind+"List struct") {
			continue
		}
		plural, _ := meta.UnsafeGuessKindToResource(apischema.GroupVersionKind{Kind: kind})
		d := all[plural.Resource]
		if d == nil {
			d = &declaration{kind: kind}
			all[plural.Resource] = d
		}
		d.versions = append(d.versions, filepath.Base(dir))
		d.cluster = strings.Contains(markers, "nonNamespaced") || strings.Contains(markers, "scope=Cluster") || strings.Contains(markers, `scope="Cluster"`)
		d.status = strings.Contains(fields, "\tStatus ") && !strings.Contains(markers, "genclient:noStatus")
	}
}

func (d *declaration) definition(of apischema.GroupResource) map[string]any {
	scope := "Namespaced"
	if d.cluster {
		scope = "Cluster"
	}
	var versions []any
	for i, name := range d.versions {
		v := map[string]any{"name": name, "served": true, "storage": i == len(d.versions)-1,
			"schema": map[string]any{"openAPIV3Schema": map[string]any{"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}
		if d.status {
			v["subresources"] = map[string]any{"status": map[string]any{}}
		}
		versions = append(versions, v)
	}
	return map[string]any{
		"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": map[string]any{"name": of.String()},
		"spec": map[string]any{"group": of.Group, "scope": scope, "versions": versions,
			"names": map[string]any{"plural": of.Resource, "singular": strings.ToLower(d.kind), "kind": d.kind, "listKind": d.kind + "List"}},
	}
}
