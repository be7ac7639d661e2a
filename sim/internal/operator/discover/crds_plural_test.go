package discover

import (
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A kind gets the resource name that the roles state, or else the plural of controller-gen.
func TestPlurals(t *testing.T) {
	rules := []rbacv1.PolicyRule{{APIGroups: []string{"gears.example"}, Resources: []string{"redis"}}, {APIGroups: []string{"other"}, Resources: []string{"gear"}}}
	for kind, want := range map[string]string{"Relay": "relays", "Policy": "policies", "Sandbox": "sandboxes", "Class": "classes", "Gear": "gears", "Redis": "redis"} {
		if got := grantedPlural(rules, apischema.GroupKind{Group: "gears.example", Kind: kind}); got != want {
			t.Errorf("%s: got %s, want %s", kind, got, want)
		}
	}
}

// A CRD from a Go type has the requested name, unless that name is a wrong guess.
func TestPluralOfAGoType(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"api/v1/types.go": "package v1\n\nconst GroupName = \"gears.example\"\n\ntype Relay struct{ metav1.ObjectMeta }\n\ntype RelayList struct{}\n",
	})
	for requested, want := range map[string]string{"relays": "relays", "relaies": "relays", "relay": "relay", "gears": ""} {
		content := gocode.CRDFromGoTypes([]string{dir}, apischema.GroupResource{Group: "gears.example", Resource: requested})
		if got, _, _ := unstructured.NestedString(content, "spec", "names", "plural"); got != want {
			t.Errorf("%s: got %q, want %q", requested, got, want)
		}
	}
}
