package history

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
)

// A kind that several groups have gets its group appended, unless it is built in.
func TestSetBounds(t *testing.T) {
	o := &discover.Operator{}
	for _, kind := range []string{"House one.example", "House two.example", "Service one.example", "Service two.example", "Roof one.example"} {
		name, group, _ := strings.Cut(kind, " ")
		o.CRDs = append(o.CRDs, objects.Parse("", []byte("{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, spec: {group: "+group+", names: {kind: "+name+"}}}"))...)
	}
	served := func(group string) []apischema.GroupVersion {
		return []apischema.GroupVersion{{Group: group, Version: "v1"}}
	}
	known := []expr.Kind{
		{Kind: "Service", Name: "Service", Standard: true, Served: served("")},
		{Kind: "Door", Name: "Door.two.example", Served: served("two.example")}, {Kind: "Door", Name: "Door", Served: served("one.example")},
		{Kind: "Roof", Name: "Roof", Served: served("one.example")},
	}
	bounds := []check.Bound{{Count: 1, Kind: "Roof", Under: "House"}, {Count: 2, Kind: "Service", By: "operator"}, {Count: 3, Kind: "Door"}}
	want := []check.Bound{{Count: 1, Kind: "Roof", Under: "House.one.example"}, {Count: 2, Kind: "Service", By: "operator"}, {Count: 3, Kind: "Door.one.example"}}
	s := Scenario{Operator: o}
	s.SetBounds(bounds, []check.KeepsMaking{{Kind: "House", By: "operator"}}, known)
	if diff := cmp.Diff(want, s.Checks.AtMost); diff != "" || s.Checks.Periodic[0].Kind != "House.one.example" {
		t.Errorf("(-want +got):\n%s\n%v", diff, s.Checks.Periodic)
	}
}
