package story

import (
	"cmp"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

func (d *document) later(to *[]syntax.Later) syntax.Field {
	item := func(k *syntax.Later) syntax.Mapping {
		return syntax.Mapping{What: "the kind", Fields: syntax.Fields{
			d.Text("apiVersion", "the group and the version that its objects have", &k.APIVersion).Needed(),
			d.Text("kind", "its name", &k.Kind).Needed(),
			d.Text("plural", "how its definition calls several, if that is not as usual", &k.Plural),
			d.True("clusterScoped", "its objects have no namespace", &k.Cluster).Formerly("cluster"),
		}}
	}
	return syntax.List(d.Reader, "laterKinds", "custom kinds that the cluster lacks at first: a program defines them, or the timeline does", to, item).Formerly("later").Explained(
		`Some controllers make a CustomResourceDefinition of an object of their own, and then look after the new kind, too. The scenario can speak of such a kind as of any other. Until it is defined, the server does not know it: its objects are null, and to apply one fails. In a search, where the definition may come late, the user tries again. A run in which nobody defines it is red. For a kind with several versions, name its definition under crds, too: checks read the stored one.`,
		`given:
  laterKinds:
    - {apiVersion: shop.example/v1, kind: WebShop}`)
}

// laterKinds takes in the kinds that come later, before all else is read, which may be about them.
func (d *document) laterKinds() {
	given := d.Field(d.Root, "given")
	if given == nil {
		return
	}
	list := cmp.Or(d.Field(given, "laterKinds"), d.Field(given, "later"))
	if list == nil || list.Kind != yaml.SequenceNode {
		return // what is wrong with it, or with a part, is said when it is read
	}
	for _, n := range list.Content {
		var k syntax.Later
		if n.Decode(&k) != nil || k.APIVersion == "" || k.Kind == "" {
			continue
		}
		if scoped := d.Field(n, "clusterScoped"); scoped != nil && scoped.Decode(&k.Cluster) != nil {
			continue
		}
		if err := d.Expect(k); err != nil {
			d.Errorf(d.Pos(n), "laterKinds: %v", err)
		}
	}
}
