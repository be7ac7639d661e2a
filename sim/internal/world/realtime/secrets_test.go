package realtime

import (
	"maps"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

func TestMountsOf(t *testing.T) {
	pod := &lockstep.Pod{Certificates: []string{"/certs"}, Secrets: map[string]string{"named": "/named"}, Services: map[string]string{"hooks.shop.svc:443": "9443"}}
	for _, c := range []struct {
		name, host string
		want       []string
	}{{"named", "", []string{"/named"}}, {"issued", "hooks.shop.svc", []string{"/certs"}}, {"database", "db.shop.svc", nil}, {"password", "", nil}} {
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: c.name}, Data: map[string][]byte{}}
		if c.host != "" {
			var err error
			if secret.Data[corev1.TLSCertKey], _, err = cert.GenerateSelfSignedCertKey(c.host, nil, nil); err != nil {
				t.Fatal(err)
			}
		}
		if got := mountsOf(secret, pod); !slices.Equal(got, c.want) {
			t.Errorf("%s: want %v, found %v", c.name, c.want, got)
		}
	}
}

func TestMountedFiles(t *testing.T) {
	for mount, want := range map[string]map[string]string{
		"/certs":       {"/certs/ca.crt": "authority", "/certs/user": "me"},
		"/app/ca.crt":  {"/app/ca.crt": "authority"},
		"/app/ca.crt/": {"/app/ca.crt/ca.crt": "authority", "/app/ca.crt/user": "me"},
		"/app/tls.key": {},
	} {
		if got := mountedFiles(mount, map[string]string{"ca.crt": "authority", "user": "me"}); !maps.Equal(got, want) {
			t.Errorf("%s: want %v, got %v", mount, want, got)
		}
	}
}
