package discover

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// foreignObjects returns the objects whose kinds belong to other projects, by file.
func foreignObjects(repo *locations.Contents, crds []objects.RepositoryObject) map[string][]objects.RepositoryObject {
	all := map[string][]objects.RepositoryObject{}
	for _, o := range repo.Objects {
		if !objects.IsServed(crds, o) {
			all[o.From] = append(all[o.From], o)
		}
	}
	return all
}

// rbacGroups returns the API groups that the Roles and ClusterRoles among the objects grant access
// to.
func rbacGroups(all []objects.RepositoryObject) map[string]bool {
	groups := map[string]bool{}
	for _, rule := range objects.RoleRules(all) {
		for _, group := range rule.APIGroups {
			groups[group] = true
		}
	}
	return groups
}

// ForeignKinds returns the kinds of other projects that appear in the samples' files.
func (o *Operator) ForeignKinds() (all []apischema.GroupKind) {
	for i := range o.Samples {
		for _, f := range o.Samples[i].Foreign {
			if kind := f.GroupVersionKind().GroupKind(); !slices.Contains(all, kind) {
				all = append(all, kind)
			}
		}
	}
	return all
}

// SetForeignOwners makes each object in Sample.Foreign, whose kind belongs to another project, the
// owner of the samples and related objects that it refers to. That project's controller would set
// these owner references first, and many operators wait for them, but it does not run here. Foreign
// objects that have no CRD or are invalid are dropped.
func (o *Operator) SetForeignOwners() {
	for i := range o.Samples {
		s := &o.Samples[i]
		all := s.Foreign
		s.Foreign = nil
		for _, f := range all {
			d, custom := objects.CRDFor(o.CRDs, f)
			if !custom {
				continue
			}
			f, err := asStored(d, f)
			if err != nil {
				continue
			}
			f.Cluster = objects.IsClusterScoped(o.CRDs, f)
			if !f.Cluster {
				f.SetNamespace(f.NamespaceOrDefault())
			}
			f.SetUID(uidOf(f))
			s.Foreign = append(s.Foreign, f)
			setOwner(f, &s.RepositoryObject)
			for k := range s.Related {
				setOwner(f, &s.Related[k])
			}
		}
	}
}

// asStored returns an object as the API server would store it, without the fields that only an
// older version had.
func asStored(kind, o objects.RepositoryObject) (objects.RepositoryObject, error) {
	r, err := crd.Define(kind.Object)
	if err != nil {
		return o, err
	}
	o = objects.ToStorageVersion(kind, o)
	decoded, err := r.Rules.Code().Codec.Decode(o.Object)
	if err != nil {
		return o, err
	}
	o.Object, err = r.Rules.Code().Codec.Encode(decoded)
	if err != nil {
		return o, err
	}
	return o, objects.ValidateCustom(kind, o)
}

func uidOf(f objects.RepositoryObject) types.UID {
	return types.UID(fmt.Sprintf("%s-%s", f.GetKind(), f.GetName()))
}

// setOwner makes owner the controller of o if its spec refers to o.
func setOwner(owner objects.RepositoryObject, o *objects.RepositoryObject) {
	if !hasReference(owner.Object["spec"], o.GetKind(), o.GetName()) {
		return
	}
	o.Unstructured = *o.DeepCopy()
	o.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(&owner, owner.GroupVersionKind())})
}

// hasReference reports whether a value contains, at any depth, a map with the given kind and name.
func hasReference(value any, kind, name string) bool {
	return slices.ContainsFunc(mentionsIn("", value, nil), func(m mention) bool {
		return m.value == name && strings.HasSuffix(m.path, ".name") && m.siblings["kind"] == kind
	})
}
