package apiserver

import (
	_ "embed"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
)

// These files hold the bootstrap objects: those that every cluster starts with, and those that
// every new namespace gets. They consume no resourceVersion, so they do not affect a run that never
// reads them.

var (
	//go:embed cluster.yaml
	clusterObjects string
	//go:embed namespace.yaml
	namespaceObjects string
	//go:embed ca.crt
	caCertificate string
)

func objectsIn(documents, namespace string) (all []map[string]any) {
	documents = strings.NewReplacer("$namespace", namespace, "$ca", strconv.Quote(caCertificate)).Replace(documents)
	for document := range strings.SplitSeq(documents, "\n---\n") {
		content, err := decodeYAML([]byte(document))
		if err != nil {
			panic("apiserver: a bootstrap object is not valid YAML: " + document)
		}
		all = append(all, content)
	}
	return all
}

// A bootstrapCache holds the bootstrap objects for servers with the same catalog and start time.
type bootstrapCache struct {
	sync.Mutex
	server *Server
	ready  map[int][]Object // the bootstrap objects of each kind, by resource.index
}

// bootstrapStore adds the bootstrap objects of a kind when its store is first used. All runs start
// at the same time, so they share the content. Each server gets its own Object values, because
// those cache encodings lazily.
func (s *Server) bootstrapStore(res *resource, st *store) {
	began := s.clock.Wall().Add(-s.clock.Elapsed()).Truncate(time.Second)
	if res.gk == crdKind {
		s.bootstrapCRDs(res, timestamp(began))
	} else if !res.custom {
		own := slices.Clone(s.initialCatalog.bootstrapObjects(res, began, s.bare))
		for i := range own {
			st.objects = append(st.objects, s.withOwnUID(&own[i]))
		}
	}
}

// withOwnUID gives a bootstrap object of a bare server a UID from that server's seed. A suite may have several clusters,
// and operators tell them apart by the UID of kube-system.
func (s *Server) withOwnUID(o *Object) *Object {
	if s.bare == nil {
		return o
	}
	meta := with(o.meta(), "uid", s.uid("initial "+o.ref.Kind, o.key))
	return &Object{res: o.res, ref: o.ref, key: o.key, version: o.version, content: with(o.content, "metadata", meta)}
}

// A bootstrapVariant holds the settings of a bare server on which its bootstrap objects depend. It is zero for
// other servers.
type bootstrapVariant struct {
	serviceRanges     string
	controllers, rbac bool
}

func (c *catalog) bootstrapCacheFor(bare *bareConfig) *bootstrapCache {
	var variant bootstrapVariant
	if bare != nil {
		variant = bootstrapVariant{strings.Join(bare.serviceRanges, ","), bare.controllers, bare.rbac}
	}
	cache, known := c.bootstrap.Load(variant)
	if !known {
		cache, _ = c.bootstrap.LoadOrStore(variant, &bootstrapCache{})
	}
	return cache.(*bootstrapCache)
}

func (c *catalog) bootstrapObjects(res *resource, began time.Time, bare *bareConfig) []Object {
	f := c.bootstrapCacheFor(bare)
	f.Lock()
	defer f.Unlock()
	if f.server == nil || !f.server.clock.Wall().Equal(began) {
		f.server, f.ready = newBootstrapServer(c, began, bare), map[int][]Object{}
	}
	all, known := f.ready[res.index]
	if known {
		return all
	}
	if bare == nil || bare.rbac {
		for _, role := range builtin.Policy(res.Kind) { // loaded on demand: there are many roles, and few runs read them
			f.server.loadBootstrap(ToContent(role))
		}
	}
	if bare != nil {
		f.server.loadFlowControl(res)
	}
	for _, o := range f.server.List(res.key, "") {
		o = o.at(1)
		if o.meta()["managedFields"] == nil {
			setEntries(o.meta(), f.server.initialOwners(o))
		}
		o.State()
		o.itemJSON()
		all = append(all, *o)
	}
	f.ready[res.index] = all
	return all
}

func newBootstrapServer(c *catalog, now time.Time, bare *bareConfig) *Server {
	s := newServer(Options{Clock: fixedClock{now}}, c)
	s.cluster, s.bare = true, bare
	contents := objectsIn(clusterObjects, "")
	if bare != nil {
		contents = bare.initialObjects(contents, now)
	}
	registered := map[schema.GroupVersion]bool{}
	for _, e := range c.served {
		gv := e.groupVersion()
		if _, known := priorities[gv.String()]; !registered[gv] && (known || e.res.custom) {
			registered[gv] = true
			contents = append(contents, apiService(gv, e.res.custom))
		}
	}
	for _, content := range contents {
		s.loadBootstrap(content)
	}
	return s
}

func (s *Server) loadBootstrap(content map[string]any) {
	if s.catalog.byType[schema.FromAPIVersionAndKind(text(content, "apiVersion"), text(content, "kind"))] == nil {
		return // this server does not serve the kind
	}
	if _, err := s.load(content, write{managed: true}); err != nil { // see initialOwners
		panic("apiserver: loading a bootstrap object: " + err.Error())
	}
}

type fixedClock struct{ at time.Time }

func (fixedClock) Elapsed() time.Duration { return 0 }
func (s fixedClock) Wall() time.Time      { return s.at }

// createNamespaceDefaults creates the default objects of a new namespace as part of the current
// write. They share the namespace's resourceVersion, and observers are notified in order.
func (s *Server) createNamespaceDefaults(o *Object) {
	if !s.cluster || o.res.gk != namespaceKind || s.lacksControllers() {
		return
	}
	notifying, version := s.notifying, s.version
	s.notifying = true
	for _, content := range objectsIn(namespaceObjects, o.ref.Name) {
		if res := s.catalog.byKind[text(content, "kind")]; res != nil {
			s.version = version - 1
			_, _ = s.create(res, content, write{manager: "kube-controller-manager"}) // the object may already exist
		}
	}
	s.notifying, s.version = notifying, version
}

// priorities holds groupPriorityMinimum and versionPriority of each built-in APIService.
var priorities = map[string][2]int64{
	"v1": {18000, 1}, "apps/v1": {17800, 15}, "events.k8s.io/v1": {17750, 15}, "authentication.k8s.io/v1": {17700, 15},
	"authorization.k8s.io/v1": {17600, 15}, "autoscaling/v2": {17500, 30}, "autoscaling/v1": {17500, 15}, "batch/v1": {17400, 15},
	"certificates.k8s.io/v1": {17300, 15}, "networking.k8s.io/v1": {17200, 15}, "policy/v1": {17100, 15}, "rbac.authorization.k8s.io/v1": {17000, 15},
	"storage.k8s.io/v1": {16800, 15}, "admissionregistration.k8s.io/v1": {16700, 15}, "apiextensions.k8s.io/v1": {16700, 15},
	"scheduling.k8s.io/v1": {16600, 15}, "coordination.k8s.io/v1": {16500, 15}, "node.k8s.io/v1": {16300, 15}, "discovery.k8s.io/v1": {16200, 15},
	"resource.k8s.io/v1": {16200, 21}, "flowcontrol.apiserver.k8s.io/v1": {16100, 21}, "storagemigration.k8s.io/v1": {15800, 15},
	// Only --runtime-config enables these.
	"admissionregistration.k8s.io/v1alpha1": {16700, 9}, "admissionregistration.k8s.io/v1beta1": {16700, 12}, "certificates.k8s.io/v1alpha1": {17300, 1},
	"certificates.k8s.io/v1beta1": {17300, 9}, "networking.k8s.io/v1beta1": {17200, 9}, "resource.k8s.io/v1alpha3": {16200, 1},
	"resource.k8s.io/v1beta1": {16200, 9}, "resource.k8s.io/v1beta2": {16200, 15}, "storage.k8s.io/v1alpha1": {16800, 1},
	"storage.k8s.io/v1beta1": {16800, 9}, "storagemigration.k8s.io/v1beta1": {15800, 9},
}

// apiService returns the APIService that registers a group version with the aggregation layer.
func apiService(gv schema.GroupVersion, custom bool) map[string]any {
	managed, priority := "onstart", priorities[gv.String()]
	if custom {
		managed, priority = "true", [2]int64{1000, 100}
	}
	return map[string]any{"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService",
		"metadata": map[string]any{"name": gv.Version + "." + gv.Group, "labels": map[string]any{"kube-aggregator.kubernetes.io/automanaged": managed}},
		"spec":     map[string]any{"group": gv.Group, "version": gv.Version, "groupPriorityMinimum": priority[0], "versionPriority": priority[1]}}
}
