//go:build conformance

package conformance

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	simenvtest "github.com/vmreplay/vmreplay/sim/internal/cluster/envtest"
)

// bareDifferences are the accepted differences of a bare server, in addition to knownDifferences.
var bareDifferences = []knownDifference{
	{"clients: token", ".managedFields", "objects that are not stored get no managedFields"},
	{"Review", ".managedFields", "as above"},
	{"CRDs: a deleted one waits", ".fieldsV1", "no manager owns the condition Terminating"},
	{"concurrent write to", ".managedFields", "on the real server, the case imitates the fault by adding a manager"},
	{"two schemas: updates and subresources", ".managedFields", "a manager also owns the fields that the storage version prunes"},
	{"bare: writes that a scenario", ".resourceVersion", "an IPAddress is written after its Service instead of before"},
	{"FlowSchema", ".managedFields", "no controller of flow control writes the status"},
	{"bare: users", "refused impersonation", "kube-apiserver first tries the verbs of constrained impersonation, and names one of those"},
}

// TestBareServer compares the server of `vmreplay test` with envtest's, including the managedFields of every
// response. The sample has bareCases, and every fifth of the other cases that are no variations.
func TestBareServer(t *testing.T) {
	t.Parallel()
	sample := !*allScenarios && *only == ""
	wanted, err := regexp.Compile(*only)
	if err != nil {
		t.Fatal(err)
	}
	env, config := start(t, func(env *envtest.Environment) {
		env.ControlPlane.APIServer.Configure().Set("disable-admission-plugins", "ServiceAccount").Set("advertise-address", "192.0.2.1").
			Append("feature-gates", "ListFromCacheSnapshot=false") // as in realServer
	})
	reference := &server{name: "real", config: config, compact: func(string) { compactEtcd(t, env.ControlPlane.Etcd.URL.String()) }}
	release := releaseOf(t, reference)
	ours := simulatedBare(t, release, env.ControlPlane.APIServer.Configure().AsStrings(map[string][]string{ // envtest does not expose its defaults
		"authorization-mode": {"RBAC"}, "service-cluster-ip-range": {"10.0.0.0/24"}, "service-account-issuer": {config.Host},
	}))
	for i, c := range slices.Concat(bareCases, cases) {
		if !wanted.MatchString(c.name) || !c.appliesTo(release) || sample && i >= len(bareCases) && (c.variation || i%5 != 0) {
			continue
		}
		c.managed = true
		t.Run(c.name, func(t *testing.T) {
			for _, d := range differences(transcriptOf(t, reference, c, namespaceOf(i)), transcriptOf(t, ours, c, namespaceOf(i))) {
				covers := func(k knownDifference) bool {
					return strings.Contains(c.name, k.where) && strings.Contains(d.path, k.path)
				}
				if known(c.name, d) < 0 && !slices.ContainsFunc(bareDifferences, covers) && !isLimitOfEmulation(release, c.name, d) {
					t.Errorf("%s", d)
				}
			}
		})
	}
}

// simulatedBare starts a bare server. A token stands in for the administrator's certificate.
func simulatedBare(t *testing.T, release emulation.Release, args []string) *server {
	t.Helper()
	resources := caseResources(t)
	defer release.Enter(t.Context())()
	s, ignored := simenvtest.NewServer(args, apiserver.Options{Clock: wallClock{time.Now()}, Seed: 1, Resources: resources})
	if want := []string{"--feature-gates=ListFromCacheSnapshot=false"}; !slices.Equal(ignored, want) {
		t.Errorf("of the flags %q, the server ignores %q: want %q", args, ignored, want)
	}
	served := listen(t, s, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") == "Bearer admin" {
			r.Header.Set("X-Remote-User", "admin")
			r.Header.Set("X-Remote-Group", "system:masters")
		}
		s.Handler().ServeHTTP(w, r)
	}))
	served.config.BearerToken = "admin"
	return served
}
