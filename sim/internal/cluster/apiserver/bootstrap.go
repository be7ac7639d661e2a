package apiserver

import (
	_ "embed"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/serverflags"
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
		content, err := jsonmap.DecodeYAML([]byte(document))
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
	ready  map[int][]Object // the bootstrap objects of each kind, by KindVersion.Index
}

// bootstrapStore adds the bootstrap objects of a kind when its store is first used. All runs start
// at the same time, so they share the content. Each server gets its own Object values, because
// those cache encodings lazily.
func (s *Server) bootstrapStore(res *catalog.KindVersion, st *store) {
	began := s.clock.Wall().Add(-s.clock.Elapsed()).Truncate(time.Second)
	if res.GroupKind == builtin.CRDKind {
		s.bootstrapCRDs(res, timestamp(began))
	} else if !res.IsCustom {
		own := slices.Clone(bootstrapObjects(s.initialCatalog, res, began, s.bare))
		for i := range own {
			st.Objects = append(st.Objects, s.withOwnUID(&own[i]))
		}
	}
}

// withOwnUID gives a bootstrap object of a bare server a UID from that server's seed. A suite may have several clusters,
// and operators tell them apart by the UID of kube-system.
func (s *Server) withOwnUID(o *Object) *Object {
	if s.bare == nil {
		return o
	}
	meta := jsonmap.With(o.Meta(), "uid", s.identity.UID("initial "+o.Ref().Kind, o.Key()))
	return o.Variant(o.Resource(), jsonmap.With(o.Content(), "metadata", meta))
}

// A bootstrapVariant holds the settings of a bare server on which its bootstrap objects depend. It is zero for
// other servers.
type bootstrapVariant struct {
	serviceRanges     string
	controllers, rbac bool
}

func bootstrapCacheFor(c *catalog.KindCatalog, bare *serverflags.BareFlags) *bootstrapCache {
	var variant bootstrapVariant
	if bare != nil {
		variant = bootstrapVariant{strings.Join(bare.ServiceRanges, ","), bare.Controllers, bare.RBAC}
	}
	cache, known := c.Bootstrap.Load(variant)
	if !known {
		cache, _ = c.Bootstrap.LoadOrStore(variant, &bootstrapCache{})
	}
	return cache.(*bootstrapCache)
}

func bootstrapObjects(c *catalog.KindCatalog, res *catalog.KindVersion, began time.Time, bare *serverflags.BareFlags) []Object {
	f := bootstrapCacheFor(c, bare)
	f.Lock()
	defer f.Unlock()
	if f.server == nil || !f.server.clock.Wall().Equal(began) {
		f.server, f.ready = newBootstrapServer(c, began, bare), map[int][]Object{}
	}
	all, known := f.ready[res.Index]
	if known {
		return all
	}
	if bare == nil || bare.RBAC {
		for _, role := range builtin.Policy(res.Kind) { // loaded on demand: there are many roles, and few runs read them
			f.server.loadBootstrap(jsonmap.MustFromTyped(role))
		}
	}
	if bare != nil {
		f.server.loadFlowControl(res)
	}
	for _, o := range f.server.List(res.RefKind, "") {
		o = o.At(1)
		if o.Meta()["managedFields"] == nil {
			ownership.SetEntries(o.Meta(), f.server.initialOwners(o))
		}
		o.State()
		o.ItemJSON()
		all = append(all, *o)
	}
	f.ready[res.Index] = all
	return all
}

func newBootstrapServer(c *catalog.KindCatalog, now time.Time, bare *serverflags.BareFlags) *Server {
	s := newServer(Options{Clock: fixedClock{now}}, c)
	s.cluster, s.bare = true, bare
	contents := objectsIn(clusterObjects, "")
	if bare != nil {
		contents = initialObjects(bare, contents, now)
	}
	registered := map[schema.GroupVersion]bool{}
	for _, e := range c.Served {
		gv := e.GroupVersion()
		if _, known := priorities[gv.String()]; !registered[gv] && (known || e.Res.IsCustom) {
			registered[gv] = true
			contents = append(contents, apiService(gv, e.Res.IsCustom))
		}
	}
	for _, content := range contents {
		s.loadBootstrap(content)
	}
	return s
}

func (s *Server) loadBootstrap(content map[string]any) {
	if s.catalog.ByType[schema.FromAPIVersionAndKind(jsonmap.Text(content, "apiVersion"), jsonmap.Text(content, "kind"))] == nil {
		return // this server does not serve the kind
	}
	if _, err := s.load(content, params.WriteOptions{Managed: true}); err != nil { // see initialOwners
		panic("apiserver: loading a bootstrap object: " + err.Error())
	}
}

type fixedClock struct{ at time.Time }

func (fixedClock) Elapsed() time.Duration { return 0 }
func (s fixedClock) Wall() time.Time      { return s.at }

// createNamespaceDefaults creates the default objects of a new namespace as part of the current
// write. They share the namespace's resourceVersion, and observers are notified in order.
func (s *Server) createNamespaceDefaults(o *Object) {
	if !s.cluster || o.Resource().GroupKind != builtin.NamespaceKind || s.bare.LacksControllers() {
		return
	}
	notifying, version := s.notifying, s.version
	s.notifying = true
	for _, content := range objectsIn(namespaceObjects, o.Ref().Name) {
		if res := s.catalog.ByKind[jsonmap.Text(content, "kind")]; res != nil {
			s.version = version - 1
			_, _ = s.create(res, content, params.WriteOptions{Manager: "kube-controller-manager"}) // the object may already exist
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
