package diff

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

func TestARevisionRunsWithItsOwnRoles(t *testing.T) {
	role := func(name, rules string) objects.RepositoryObject {
		return objects.RepositoryObject{Unstructured: unstructured.Unstructured{Object: map[string]any{"kind": "Role", "metadata": map[string]any{"name": name}, "rules": rules}}}
	}
	same, before, after, added := role("a", "same"), role("b", "before"), role("b", "after"), role("c", "added")
	base := &side{own: []objects.RepositoryObject{before}, foreign: []objects.RepositoryObject{after, added}, installed: map[identity]bool{}}
	sc := &scenario.Scenario{Pos: scenario.Pos{File: "scenario.yaml"}}
	for _, o := range []objects.RepositoryObject{same, after, added} {
		base.installed[identityOf(o.Object)] = true
		sc.Given.Objects = append(sc.Given.Objects, scenario.Object{Content: o.Object, Pos: scenario.Pos{File: "installation.yaml"}})
	}
	sc.Given.Objects = append(sc.Given.Objects, scenario.Object{Content: role("c", "written").Object, Pos: sc.Pos})
	var got []any
	for _, o := range base.objects(sc) {
		got = append(got, o.Content["rules"])
	}
	if diff := cmp.Diff([]any{"same", "before", "written"}, got); diff != "" {
		t.Errorf("the roles on the base (-want +got):\n%s", diff)
	}
}
