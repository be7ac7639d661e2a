package operator

import (
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// charted adds what the charts make that have kinds which no file shows: of some, a chart is how
// their users get them, with all that belongs to them and is not there anyway.
func (t *tree) charted(kinds, installed []Object) {
	lacking := slices.DeleteFunc(slices.Clone(kinds), func(kind Object) bool {
		return slices.ContainsFunc(t.objects, func(o Object) bool { return of(kind, o) })
	})
	for _, folder := range t.charts {
		if !slices.ContainsFunc(lacking, func(kind Object) bool { return t.mentions(folder, kind) }) {
			continue
		}
		made, _, err := render(t.dir, folder)
		if err != nil {
			continue // one that cannot be made shows nothing
		}
		t.objects = append(t.objects, slices.DeleteFunc(made.objects, func(o Object) bool {
			there := slices.ContainsFunc(installed, func(i Object) bool { return refOf(&i) == refOf(&o) })
			return there && !slices.ContainsFunc(lacking, func(kind Object) bool { return of(kind, o) })
		})...)
	}
}

// mentions says that a template of a chart makes an object of a kind.
func (t *tree) mentions(folder string, kind Object) bool {
	name, _, _ := unstructured.NestedString(kind.Object, "spec", "names", "kind")
	found := false
	_ = walkFiles(filepath.Join(t.dir, folder, "templates"), func(file string) error { // a chart may have no templates
		text, _ := readText(filepath.Join(t.dir, folder, "templates", file))
		found = found || strings.Contains("\n"+string(text), "\nkind: "+name+"\n")
		return nil
	})
	return found
}
