package values

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A referent is an object that a value names.
type referent struct{ kind, name string }

// A reference is a use of a referent.
type reference struct {
	referent
	field string   // the names of the fields that hold the reference
	keys  []string // those of a Secret or ConfigMap that the value names
}

// kindsByName are the built-in kinds to which fields refer, by the names of those fields.
var kindsByName = []struct{ kind, names string }{
	{"Secret", "*secret *secrets *secretName *secretNames *secretRef *secretRefs *secretKeyRef *secretKeySelector *secretReference *secretSelector"},
	{"ConfigMap", "*configMap *configMaps *configMapName *configMapNames *configMapRef *configMapRefs *configMapKeyRef *configMapKeySelector"},
	{"ServiceAccount", "*serviceAccount *serviceAccountName *serviceAccountRef"},
	{"PersistentVolumeClaim", "*claimName *existingClaim *pvcName"},
	{"StorageClass", "*storageClass *storageClassName"},
	{"PriorityClass", "*priorityClass *priorityClassName"},
	{"RuntimeClass", "*runtimeClass *runtimeClassName"},
	{"IngressClass", "*ingressClass *ingressClassName"},
}

var (
	// saysOutput matches a description of an object that the operator creates.
	saysOutput = regexp.MustCompile(`(?i)^[^.]*(automatically created|(will|to) be (created|written|populated|stored)|created by the)`)
	// saysReference matches a description that starts by naming a Secret or ConfigMap.
	saysReference = regexp.MustCompile(`(?i)^[^.]*\b(?:name of|reference to|references|refers to) (?:an? |the )?(?:existing |kubernetes |k8s )*(secret|config ?map)\b`)
)

// A referenceIndex finds the objects that a value names, and generates those that the sample lacks. For example,
// a change that sets tls.secretName needs a Secret of that name, with the keys that the operator reads.
type referenceIndex struct {
	sites  *siteTree
	corpus *Corpus

	existing map[referent]bool     // the objects that the sample refers to, and that every cluster has
	keys     map[referent][]string // the keys that the examples read from Secrets and ConfigMaps
	// keysByField and kindsByField describe the repository's objects that fields of each name refer to.
	keysByField  map[string][]string
	kindsByField map[string]string
}

// referentKind returns the kind of the object that a field names, or "". value is the field's value
// if it is a struct, and may be nil.
func (x *referenceIndex) referentKind(field string, n *node, value map[string]any) string {
	if objects.IsOutputField(field) && !named(field, "target*") {
		return ""
	}
	kind := asString(value["kind"])
	if p := n.props["kind"]; kind == "" && p != nil {
		kind = asString(p.def)
	}
	if kind != "" {
		return kind
	}
	for _, k := range kindsByName {
		if named(field, k.names) {
			if saysOutput.MatchString(n.description) {
				return ""
			}
			return k.kind
		}
	}
	if key := n.props["key"]; key != nil && n.props["name"] != nil && (n.props["optional"] != nil || named(key.description+n.description, "*secret*")) {
		if named(field, "*config*") && !named(key.description, "*secret*") || key.description == "The key to select." {
			return "ConfigMap"
		}
		return "Secret"
	}
	if kind := cmp.Or(x.kindsByField[field], x.corpus.kindNamedBy(field, asString(x.sites.sample["kind"]))); kind != "" {
		return kind
	}
	if field != "name" && !named(field, "*key") && named(n.description, "*secret* *configmap*") && !saysOutput.MatchString(n.description) {
		if found := saysReference.FindStringSubmatch(n.description); found != nil {
			return map[bool]string{true: "Secret", false: "ConfigMap"}[strings.EqualFold(found[1], "secret")]
		}
	}
	return ""
}

// isReference reports whether a site is a struct that names an object of a known kind.
func (x *referenceIndex) isReference(s *site) bool {
	return s.node.props["name"] != nil && x.referentKind(s.name, s.node, nil) != ""
}

// references returns the references in the value of a field. n is its schema, and may be nil.
func (x *referenceIndex) references(field string, n *node, value any, depth int) (all []reference) {
	if n == nil {
		n = anything
	}
	if depth > maxSchemaDepth {
		return nil
	}
	switch v := value.(type) {
	case string:
		if kind := x.referentKind(field, n, nil); kind != "" && len(n.enum) == 0 {
			all = append(all, reference{referent: referent{kind, v}, field: field})
		}
	case []any:
		for _, item := range v {
			all = append(all, x.references(field, n.items, item, depth+1)...)
		}
	case map[string]any:
		if name := asString(v["name"]); name != "" && depth > 0 {
			if kind := x.referentKind(field, n, v); kind != "" {
				all = append(all, reference{referent{kind, name}, field, keysIn(v)})
				if key := n.props["key"]; key != nil && key.description == "" && kind == "ConfigMap" && !named(field, "*configMap*") {
					// Without descriptions, the selectors of both kinds look alike.
					all = append(all, reference{referent{"Secret", name}, field, keysIn(v)})
				}
			}
		}
		for _, key := range sortedKeys(v) {
			if depth == 0 && (key == "metadata" || key == "status") {
				continue
			}
			for _, r := range x.references(key, n.child(delta.Segment{Key: key}), v[key], depth+1) {
				if _, direct := v[key].(string); direct {
					r.keys = keysIn(v)
				}
				all = append(all, r)
			}
		}
	}
	return all
}

// keysIn returns the keys of a Secret or ConfigMap that a reference names.
func keysIn(reference map[string]any) (keys []string) {
	for _, field := range sortedKeys(reference) {
		if key := asString(reference[field]); key != "" && named(field, "*key *keyName") {
			keys = append(keys, key)
		}
	}
	for _, item := range asList(reference["items"]) {
		keys = append(keys, keysIn(asMap(item))...)
	}
	return keys
}

// noteReferences fills the index with the references of the sample and of the examples. schema is the schema of
// the sample's kind.
func (x *referenceIndex) noteReferences(schema *node) {
	x.existing = map[referent]bool{{"ServiceAccount", "default"}: true, {"StorageClass", "standard"}: true, {"ConfigMap", "kube-root-ca.crt"}: true}
	x.keys, x.keysByField, x.kindsByField = map[referent][]string{}, map[string][]string{}, map[string]string{}
	for _, example := range x.sites.examples.objects {
		eachValue(nil, example.Object["spec"], func(p delta.Path, value any) {
			for _, kind := range []string{"ConfigMap", "Secret"} {
				field := p[len(p)-1].Key
				if x.corpus.keysOf(referent{kind, asString(value)}) != nil && named(field, "*config* *secret* *cert* *credential*") {
					x.kindsByField[field] = kind
				}
			}
		})
	}
	for _, r := range x.references("", schema, x.sites.sample, 0) {
		x.existing[r.referent] = true
	}
	for _, example := range x.sites.examples.objects {
		for _, r := range x.references("", schema, example.Object, 0) {
			x.keys[r.referent] = append(x.keys[r.referent], r.keys...)
			if len(x.keysByField[r.field]) == 0 {
				x.keysByField[r.field] = x.corpus.keysOf(r.referent)
			}
		}
	}
}

// newReferences returns the references in a change to objects that the sample does not refer to already. The
// history must create those objects.
func (x *referenceIndex) newReferences(c delta.FieldChange) (all []reference) {
	changes := append(slices.Clip(c.With), delta.FieldChange{Path: c.Path, Value: c.Value})
	object := delta.ApplyShared(x.sites.sample, c)
	for _, change := range changes {
		if change.Remove || change.Path[0].Key == "metadata" {
			continue
		}
		// The parent holds the other parts of a reference, such as its kind and key.
		s := x.sites.siteAt(change.Path).parent
		value, _ := s.path.Get(object)
		part := map[string]any{}
		for key, v := range asMap(value) {
			if _, isText := v.(string); isText || key == change.Path[len(change.Path)-1].Key {
				part[key] = v
			}
		}
		for _, r := range x.references(s.name, s.node, part, len(s.path)) {
			if !x.existing[r.referent] {
				r.keys = slices.Concat(r.keys, x.keysByField[r.field])
				r.field = s.name + " " + r.field
				all = append(all, r)
			}
		}
	}
	return all
}

// namesUnknown reports whether a field names something for which no object can be generated, such as issuerRef or
// nodeNames.
func (s *site) namesUnknown() bool {
	n := s.node
	if n.items != nil {
		n = n.items
	}
	if n.typ != "string" && n.props["name"] == nil || len(n.enum) > 0 || s.shape != nil || s.key != nil {
		return false
	}
	return named(s.name, "*ref *refs *className *nodes *pods *podName *podNames *nodeNames") || named(s.name, "name kind group apiGroup apiVersion") && named(s.parent.name, "*ref *refs *reference")
}
