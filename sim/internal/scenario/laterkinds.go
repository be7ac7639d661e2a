package scenario

import (
	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

func (d *document) later(to *[]syntax.Later) syntax.Field {
	item := func(k *syntax.Later) syntax.Mapping {
		return syntax.Mapping{What: "the kind", Fields: syntax.Fields{
			d.Text("apiVersion", "the group and version of the kind", &k.APIVersion).Needed(),
			d.Text("kind", "the name of the kind", &k.Kind).Needed(),
			d.Text("plural", "the plural name in its CRD, if irregular", &k.Plural),
			d.True("clusterScoped", "the kind is cluster-scoped", &k.Cluster),
		}}
	}
	return syntax.List(d.Reader, "laterKinds", "custom kinds whose CRDs a program or the timeline creates during the run", to, item).Explained(
		`Some controllers generate a CRD at run time and then reconcile the new kind too. Listing the kind here lets the scenario refer to it like any other. Until the CRD exists, its objects are null in expressions and applying one fails. In a search, where the CRD may be delayed, the apply is retried. The run fails if the CRD is never created. If the kind has several versions, also list its CRD under crds, because checks read the storage version.`,
		`given:
  laterKinds:
    - {apiVersion: shop.example/v1, kind: WebShop}`)
}

// laterKinds adds the kinds whose CRDs are created during the run (given.laterKinds) to the
// catalog. It runs before the rest of the file is read, since any section may refer to those kinds.
func (d *document) laterKinds() {
	given := d.Field(d.Root, "given")
	if given == nil {
		return
	}
	list := d.Field(given, "laterKinds")
	if list == nil || list.Kind != yaml.SequenceNode {
		return // errors in the list or its items are reported when the field is read
	}
	for _, n := range list.Content {
		var k syntax.Later
		if n.Decode(&k) != nil || k.APIVersion == "" || k.Kind == "" {
			continue
		}
		if err := d.Expect(k); err != nil {
			d.Errorf(d.Pos(n), "laterKinds: %v", err)
		}
	}
}
