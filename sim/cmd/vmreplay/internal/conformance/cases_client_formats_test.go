package conformance

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/openapi3"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// discoveryCases compare what clients learn from discovery.
var discoveryCases = []testCase{
	throughClients("aggregated discovery", func(c *clients) {
		groups, lists, err := c.discovery.ServerGroupsAndResources()
		c.noteResult(groups, err)
		c.noteResult(sortedResources(lists), err)
	}),
	throughClients("unaggregated discovery", func(c *clients) {
		c.discovery.UseLegacyDiscovery = true
		groups, lists, err := c.discovery.ServerGroupsAndResources()
		c.noteResult(groups, err)
		c.noteResult(sortedResources(lists), err)
		c.noteResult(c.discovery.ServerResourcesForGroupVersion("nothing.example.com/v1"))
	}),
	throughClients("resolving resource names", func(c *clients) {
		groups := need(restmapper.GetAPIGroupResources(c.discovery))(c.caseRun)
		mapper := restmapper.NewShortcutExpander(restmapper.NewDiscoveryRESTMapper(groups), c.discovery, nil)
		for _, name := range []string{"po", "cm", "deploy", "vmim", "events", "jobs", "scale", "nothing"} {
			c.noteResult(mapper.ResourcesFor(schema.GroupVersionResource{Resource: name}))
			c.noteResult(mapper.KindFor(schema.GroupVersionResource{Resource: name}))
		}
		mapping, err := mapper.RESTMapping(schema.GroupKind{Group: "apps", Kind: "Deployment"})
		c.noteResult(mapping.Resource, err)
		mapping, err = mapper.RESTMapping(schema.GroupKind{Kind: "Node"})
		c.noteResult(mapping.Scope.Name(), err)
	}),
	throughClients("OpenAPI of values with several types", func(c *clients) {
		v3 := need(openapi3.NewRoot(c.discovery.OpenAPIV3()).GVSpec(schema.GroupVersion{Version: "v1"}))(c.caseRun)
		for _, d := range need(c.discovery.OpenAPISchema())(c.caseRun).Definitions.AdditionalProperties {
			if strings.HasSuffix(d.Name, ".IntOrString") || strings.HasSuffix(d.Name, ".Quantity") {
				s := v3.Components.Schemas[d.Name]
				c.noteResult(map[string]any{"v2": d.Value.GetType().GetValue(), "type": s.Type, "oneOf": s.OneOf, "format": s.Format}, nil)
			}
		}
	}),
	throughClients("OpenAPI v3", func(c *clients) {
		root := openapi3.NewRoot(c.discovery.OpenAPIV3())
		c.noteResult(root.GroupVersions())
		for _, kind := range []struct{ group, name string }{
			{"", "io.k8s.api.core.v1.PodSpec"}, {"apps", "io.k8s.api.apps.v1.DeploymentSpec"}, {"kubevirt.io", "io.kubevirt.v1.VirtualMachineInstanceMigration"},
		} {
			document, err := root.GVSpecAsMap(schema.GroupVersion{Group: kind.group, Version: "v1"})
			properties, _, _ := unstructured.NestedMap(document, "components", "schemas", kind.name, "properties")
			words := map[string]any{}
			for property := range properties {
				text, _, _ := unstructured.NestedString(properties, property, "description")
				words[property], _, _ = strings.Cut(text, ". ") // later sentences are formatted differently
			}
			c.noteResult(words, err)
		}
	}),
}

// sortedResources sorts discovery lists, which client libraries collect in map order. It drops the
// storage version hashes, since no client sees the stored version.
func sortedResources(lists []*metav1.APIResourceList) []*metav1.APIResourceList {
	slices.SortFunc(lists, func(a, b *metav1.APIResourceList) int { return strings.Compare(a.GroupVersion, b.GroupVersion) })
	for _, list := range lists {
		slices.SortFunc(list.APIResources, func(a, b metav1.APIResource) int { return strings.Compare(a.Name, b.Name) })
		for i := range list.APIResources {
			list.APIResources[i].StorageVersionHash = ""
		}
	}
	return lists
}

// formCases request every response format that a server offers.
var formCases = []testCase{
	throughClients("tables", func(c *clients) {
		c.running("a")
		need(c.typed.CoreV1().ConfigMaps(c.ns).Create(c.ctx, configMapOf("a"), metav1.CreateOptions{}))(c.caseRun)
		need(c.typed.AppsV1().Deployments(c.ns).Create(c.ctx, deploymentOf("a"), metav1.CreateOptions{}))(c.caseRun)
		c.create(vmimYAML, "m")
		const table = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json"
		for _, path := range []string{"/api/v1/NS/pods", "/api/v1/NS/pods/a", "/api/v1/NS/pods?includeObject=None", "/api/v1/NS/pods?includeObject=Object",
			"/api/v1/NS/pods?includeObject=Some", "/api/v1/NS/configmaps", "/api/v1/NS/services", "/apis/apps/v1/NS/deployments",
			"/apis/kubevirt.io/v1/NS/virtualmachineinstancemigrations", "/apis/kubevirt.io/v1/NS/virtualmachineinstancemigrations/m",
			"/api/v1/NS/pods?watch=true&timeoutSeconds=1", "/apis/kubevirt.io/v1/NS/virtualmachineinstancemigrations?watch=true&timeoutSeconds=1",
		} {
			c.get(path, table)
		}
	}),
	throughClients("response formats", func(c *clients) {
		need(c.typed.CoreV1().ConfigMaps(c.ns).Create(c.ctx, configMapOf("a"), metav1.CreateOptions{}))(c.caseRun)
		c.create(vmimYAML, "m")
		for _, accept := range []string{
			"application/json", "application/yaml", runtime.ContentTypeProtobuf, runtime.ContentTypeCBOR, "text/html", "application/json;as=Nothing;v=v1;g=meta.k8s.io",
			runtime.ContentTypeCBOR + ",application/json", runtime.ContentTypeProtobuf + ",application/json",
		} {
			for _, path := range []string{"/api/v1/NS/configmaps/a", "/api/v1/NS/configmaps", "/apis/kubevirt.io/v1/NS/virtualmachineinstancemigrations/m", "/api/v1/NS/configmaps?watch=true&timeoutSeconds=1"} {
				c.get(path, accept)
			}
		}
	}),
	throughClients("protobuf both ways", func(c *clients) {
		config := rest.CopyConfig(c.config)
		config.ContentType, config.AcceptContentTypes = runtime.ContentTypeProtobuf, runtime.ContentTypeProtobuf
		maps := need(kubernetes.NewForConfig(config))(c.caseRun).CoreV1().ConfigMaps(c.ns)
		c.noteResult(maps.Create(c.ctx, configMapOf("a"), metav1.CreateOptions{}))
		c.noteResult(maps.List(c.ctx, metav1.ListOptions{}))
		w, err := maps.Watch(c.ctx, metav1.ListOptions{})
		c.events(1, w, err)
		c.noteResult(maps.Get(c.ctx, "b", metav1.GetOptions{}))
	}),
}

// age matches the age of an object in a table.
var age = regexp.MustCompile(`"\d+s"`)

// get records the status code and content type of a response, and its body if that is JSON. /NS in
// path is replaced by the case's namespace.
func (c *clients) get(path, accept string) {
	base, _ := need2(rest.DefaultServerUrlFor(c.config))(c.caseRun)
	request := need(http.NewRequestWithContext(c.ctx, http.MethodGet, base+strings.ReplaceAll(path, "/NS", "/namespaces/"+c.ns), nil))(c.caseRun)
	response := need(c.accepting(accept).RoundTrip(request))(c.caseRun)
	defer response.Body.Close()
	body := need(io.ReadAll(response.Body))(c.caseRun)
	kind := response.Header.Get("Content-Type")
	if response.StatusCode != http.StatusOK && !strings.Contains(accept, "json") {
		kind = "" // an error may come in any content type
	}
	found := []any{response.StatusCode, kind}
	values := json.NewDecoder(bytes.NewReader(age.ReplaceAll(body, []byte(`"age"`))))
	for strings.HasPrefix(kind, runtime.ContentTypeJSON) {
		var value any
		if err := values.Decode(&value); err != nil {
			break
		}
		maskVersionOfListedTable(path, value)
		found = append(found, value)
	}
	c.note(path+" as "+accept, found)
}

// maskVersionOfListedTable treats the table of a collection as the masker treats a list: on a real server, its
// resourceVersion depends on unrelated writes. The tables of one object and of a watch event keep theirs.
func maskVersionOfListedTable(path string, body any) {
	_, resource, _ := strings.Cut(path, "/NS/")
	table, _ := body.(map[string]any)
	meta, _ := table["metadata"].(map[string]any)
	if table["kind"] == "Table" && !strings.Contains(resource, "/") && meta["resourceVersion"] != nil {
		meta["resourceVersion"] = "version"
	}
}

// cacheCases use controller-runtime's client with its cache.
var cacheCases = []testCase{
	throughClients("a cache", func(c *clients) {
		typed := need(client.New(c.config, client.Options{Scheme: typedScheme()}))(c.caseRun)
		cached := need(cache.New(c.config, cache.Options{Scheme: typedScheme(), DefaultNamespaces: map[string]cache.Config{c.ns: {}}}))(c.caseRun)
		c.ok(cached.IndexField(c.ctx, &corev1.ConfigMap{}, "first", func(o client.Object) []string { return []string{o.(*corev1.ConfigMap).Data["a"]} }))
		go func() { _ = cached.Start(c.ctx) }()
		c.note("synced", cached.WaitForCacheSync(c.ctx))
		object := configMapOf("a")
		object.Namespace = c.ns
		c.noteResult(object, typed.Create(c.ctx, object))
		partly := &metav1.PartialObjectMetadata{}
		partly.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
		for _, into := range []client.Object{&corev1.ConfigMap{}, partly, c.object(`{apiVersion: v1, kind: ConfigMap}`)} {
			c.noteResult(into, c.eventually(func() error { return cached.Get(c.ctx, client.ObjectKeyFromObject(object), into) }))
		}
		var list corev1.ConfigMapList
		c.noteResult(list, cached.List(c.ctx, &list, client.MatchingFields{"first": "1"}))
		c.noteResult(list, cached.List(c.ctx, &list, client.MatchingFields{"first": "2"}))
	}),
}

// eventually retries until try succeeds, because a cache lags behind its server.
func (c *clients) eventually(try func() error) (err error) {
	_ = wait.PollUntilContextTimeout(c.ctx, 10*time.Millisecond, waitTimeout, true, func(context.Context) (bool, error) {
		err = try()
		return err == nil, nil
	})
	return err
}

// certificateRequest is generated once, so that both servers get the same one.
var certificateRequest = sync.OnceValue(func() []byte {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		panic(err)
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: pkix.Name{CommonName: "a"}}, key)
	if err != nil {
		panic(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der})
})

func signingRequest(name string) *certificatesv1.CertificateSigningRequest {
	return &certificatesv1.CertificateSigningRequest{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: certificatesv1.CertificateSigningRequestSpec{
		Request: certificateRequest(), SignerName: "example.com/signer", Usages: []certificatesv1.KeyUsage{certificatesv1.UsageClientAuth},
	}}
}
