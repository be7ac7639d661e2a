package discover

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubenode"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/synthesis"
)

// firstSuppliedNode numbers the addresses of supplied nodes, beyond those of any other node.
const firstSuppliedNode = 200

// prototypes makes the objects that an operator looks for and that no sample brings along. For example, if the
// operator waits for a ConfigMap named config, the repository's ConfigMap of that name is the prototype.
type prototypes struct {
	crds      []objects.RepositoryObject
	manifests []objects.RepositoryObject // the objects in the repository's files
	repo      *locations.Contents
}

// prototype returns a new object of a kind. It prefers the repository's object of that name, then the repository's
// sample of a custom kind, then the smallest valid object. n tells several nodes apart.
func (p prototypes) prototype(kind ServedKind, name string, n int) (object objects.RepositoryObject, ok bool) {
	d, custom := objects.FindCRD(p.crds, kind.GroupKind)
	found := p.namesakes(kind, name)
	if custom {
		for i := range found {
			found[i] = objects.ToStorageVersion(d, found[i])
		}
		found = slices.DeleteFunc(found, func(f objects.RepositoryObject) bool { return objects.ValidateCustom(d, f) != nil })
		found = append(found, sampleCandidates(p.repo, d, nil)...)
	}
	switch {
	case kind.Kind == "Node" && !custom:
		object.Object = kubenode.New(name, kubenode.Address(firstSuppliedNode+n), kubenode.DefaultCapacity, nil)
		return object, true
	case len(found) > 0:
		return objects.AsCreated(objects.RepositoryObject{Unstructured: found[0].Unstructured, From: found[0].From}, p.crds)
	case custom:
		return synthesis.SmallestCustom(d)
	}
	return synthesis.SmallestBuiltin(kind.GroupKind, name)
}

// referredTo returns the objects beside an object of the repository that it refers to.
func (p prototypes) referredTo(object objects.RepositoryObject) []objects.RepositoryObject {
	if object.From == "" {
		return nil
	}
	return slices.DeleteFunc(relatedObjects(p.repo, object, p.crds), func(other objects.RepositoryObject) bool { return !object.RefersTo(other) })
}

// namesakes returns the repository's valid objects of a kind with the given name. After them come the objects that
// get the name when kustomize adds a prefix: config is a namesake of shop-config.
func (p prototypes) namesakes(kind ServedKind, name string) []objects.RepositoryObject {
	var exact, prefixed []objects.RepositoryObject
	for _, m := range p.manifests {
		if objects.GroupKind(m) != kind.GroupKind || m.GetName() != name && !strings.HasSuffix(name, "-"+m.GetName()) {
			continue
		}
		switch m = objects.EncodeSecretData(m); {
		case objects.ValidateBuiltin(m) != nil || !objects.IsServed(p.crds, m):
		case m.GetName() == name:
			exact = append(exact, m)
		default:
			prefixed = append(prefixed, m)
		}
	}
	return append(exact, prefixed...)
}
