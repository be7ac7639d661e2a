//go:build conformance

package conformance

import (
	"context"
	"net/http"
	"strings"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
)

// bareCases cover what distinguishes envtest's server from that of a scenario. The first needs a new server.
var bareCases = []testCase{
	throughClients("bare: initial objects", func(c *clients) {
		c.await("/api/v1/namespaces/kube-system/configmaps/kube-apiserver-legacy-service-account-token-tracking")
		c.await("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes")
		for _, r := range apiserver.Builtin() {
			names := map[string]bool{}
			list, err := c.metadata.Resource(r.GVK().GroupVersion().WithResource(r.Plural)).List(c.ctx, metav1.ListOptions{})
			if apierrors.IsNotFound(err) {
				c.note(r.Kind, "not served in this version")
				continue
			}
			c.ok(err)
			for _, o := range list.Items {
				// Only some starts of a real server have an Event about its own Service, whose creation races with the repair of IPs.
				if r.Kind == "Event" && o.Namespace == "default" && strings.HasPrefix(o.Name, "kubernetes.") {
					continue
				}
				if r.Kind == "Lease" {
					o.Name = "" // a hash of the host name
				}
				names[o.Namespace+"/"+o.Name] = true
			}
			c.note(r.Kind, names)
		}
		c.rawGet("/api/v1/namespaces/default", "application/json")
		for _, path := range []string{"/healthz", "/readyz", "/livez/ping"} {
			c.note(path, string(need(c.discovery.RESTClient().Get().AbsPath(path).DoRaw(c.ctx))(c.caseRun)))
		}
	}),
	{name: "bare: no controller finishes anything", run: func(t *caseRun) {
		t.create(`{apiVersion: v1, kind: Node, metadata: {name: NS}}`)
		t.raw(http.MethodDelete, t.pathOf(t.create(`{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a},
  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}`)), "")
		job := t.pathOf(t.create(`{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}}`))
		for _, policy := range []string{"", "?propagationPolicy=Foreground", "", "?propagationPolicy=Background", ""} {
			t.raw(http.MethodDelete, job+policy, "")
		}
		for range 2 {
			t.raw(http.MethodDelete, "/api/v1/namespaces/NS", "")
		}
	}},
	throughClients("bare: writes that a scenario treats otherwise", func(c *clients) {
		for _, address := range []string{"10.0.0.2", "10.0.0.1", "10.0.0.255", "10.96.0.1"} {
			c.post(`{apiVersion: v1, kind: Service, metadata: {generateName: generated-}, spec: {clusterIP: %s, ports: [{port: 80}]}}`, address)
		}
		c.rawGet("/apis/networking.k8s.io/v1/ipaddresses/10.0.0.2", "application/json")
		c.post(podWithSpec, "a", "priority: 5")
		for _, precondition := range []string{"uid", "resourceVersion"} {
			c.send(http.MethodPut, "/apis/coordination.k8s.io/v1/namespaces/NS/leases/a", "application/json", `{"metadata":{"name":"a","`+precondition+`":"5"}}`)
		}
	}),
	throughClients("bare: warnings", func(c *clients) {
		c.post(`{apiVersion: v1, kind: Endpoints, metadata: {name: a}, unknown: 1}`)
		c.post(`{apiVersion: shapes.example.com/v1, kind: Open, metadata: {name: a}, closed: {unknown: 1}}`)
		c.noteResult(c.typed.CoreV1().Namespaces().Patch(c.ctx, c.ns, types.MergePatchType, []byte(`{"other":1}`), patchOptions))
		c.rec.pause()
		c.create(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: olds.NS.example.com},
  spec: {group: NS.example.com, scope: Cluster, names: {kind: Old, plural: olds}, versions: [{name: v1, deprecated: true, %s},
  {name: v2, storage: true, %[1]s}, {name: v3, deprecated: true, %[1]s}, {name: v4, deprecated: true, deprecationWarning: gone soon, %[1]s}]}}`,
			"served: true, schema: {openAPIV3Schema: {type: object}}")
		c.await("/apis/NS.example.com/v2/olds")
		c.await("/apis/apiregistration.k8s.io/v1/apiservices/v4.NS.example.com")
		for _, version := range []string{"v1", "v2", "v3", "v4"} {
			_, err := c.dynamic.Resource(schema.GroupVersionResource{Group: c.ns + ".example.com", Version: version, Resource: "olds"}).Get(c.ctx, "a", metav1.GetOptions{})
			c.noteError(version, err)
		}
	}),
	throughClients("bare: users", func(c *clients) {
		const binding = `{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: %s}, roleRef: {kind: ClusterRole, name: %[1]s}, subjects: [{kind: Group, name: %[1]s}]}`
		c.create(binding, "view") // an aggregated role, which has no rules
		c.create(binding, "cluster-admin")
		c.create(`{apiVersion: v1, kind: ServiceAccount, metadata: {name: a}}`)
		c.await(configMaps, "Impersonate-User", "u", "Impersonate-Group", "cluster-admin")
		for _, as := range []rest.ImpersonationConfig{
			{UserName: "u", UID: "1", Groups: []string{"view", "cluster-admin"}, Extra: map[string][]string{"example.com/a": {"b", "c"}}},
			{UserName: "u", Groups: []string{"view"}},
			{UserName: c.text("system:serviceaccount:NS:a")},
		} {
			config := rest.CopyConfig(c.config)
			config.Impersonate = as
			c.noteAccess(config)
		}
		c.raw(http.MethodGet, configMaps, "", "Impersonate-Group", "view")
		token := func(audiences ...string) string {
			request := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{Audiences: audiences}}
			return need(c.typed.CoreV1().ServiceAccounts(c.ns).CreateToken(c.ctx, "a", request, createOptions))(c.caseRun).Status.Token
		}
		config := rest.AnonymousClientConfig(c.config)
		for _, config.BearerToken = range []string{"", "token", token("other"), token()} {
			c.noteAccess(config)
		}
		config.Impersonate.UserName = "u"
		_, err := need(kubernetes.NewForConfig(config))(c.caseRun).AuthenticationV1().SelfSubjectReviews().Create(c.ctx, &authenticationv1.SelfSubjectReview{}, createOptions)
		c.note("reason", apierrors.ReasonForError(err))
		c.noteError("refused impersonation", err)
	}),
}

// noteAccess records who a client is, and whether it may list ConfigMaps.
func (c *clients) noteAccess(config *rest.Config) {
	client := need(kubernetes.NewForConfig(config))(c.caseRun)
	review, err := client.AuthenticationV1().SelfSubjectReviews().Create(c.ctx, &authenticationv1.SelfSubjectReview{}, createOptions)
	delete(review.Status.UserInfo.Extra, "authentication.kubernetes.io/credential-id") // random
	c.noteResult(review.Status, err)
	_, err = client.CoreV1().ConfigMaps(c.ns).List(c.ctx, metav1.ListOptions{})
	c.noteError("list", err)
}

// await repeats a GET until it succeeds, without recording it.
func (t *caseRun) await(path string, header ...string) {
	t.tb.Helper()
	t.rec.pause()
	defer t.rec.resume()
	t.ok(wait.PollUntilContextTimeout(t.ctx, 50*time.Millisecond, waitTimeout, true, func(context.Context) (bool, error) {
		code, _ := t.raw(http.MethodGet, path, "", header...)
		return code == http.StatusOK, nil
	}))
}
