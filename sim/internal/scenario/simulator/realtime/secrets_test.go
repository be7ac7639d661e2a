package realtime

import (
	"maps"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
)

func TestMountsOf(t *testing.T) {
	pod := &agent.Pod{
		Certificates: []string{"/certs"}, CertificateFiles: []string{"/app/ca.crt"},
		Secrets: map[string]string{"named": "/named"}, Services: map[string]string{"hooks.shop.svc:443": "9443"},
	}
	for _, c := range []struct {
		name, host string
		want       []string
	}{{"named", "", []string{"/named"}}, {"issued", "hooks.shop.svc", []string{"/certs", "/app/ca.crt"}}, {"database", "db.shop.svc", nil}, {"password", "", nil}} {
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: c.name}, Data: map[string][]byte{}}
		if c.host != "" {
			var err error
			if secret.Data[corev1.TLSCertKey], _, err = cert.GenerateSelfSignedCertKey(c.host, nil, nil); err != nil {
				t.Fatal(err)
			}
		}
		if got := slices.Concat(mountsOf(secret, pod)); !slices.Equal(got, c.want) {
			t.Errorf("%s: want %v, found %v", c.name, c.want, got)
		}
	}
}

func TestMountedFiles(t *testing.T) {
	got := mountedFiles(map[string]string{"ca.crt": "authority", "user": "me"}, []string{"/folder/ca.crt"}, []string{"/app/ca.crt", "/app/tls.key"})
	want := map[string]string{"/folder/ca.crt/ca.crt": "authority", "/folder/ca.crt/user": "me", "/app/ca.crt": "authority"}
	if !maps.Equal(got, want) {
		t.Errorf("want %v, got %v", want, got)
	}
}

func TestMountedCertificateWithAnotherName(t *testing.T) {
	got := mountedFiles(map[string]string{"tls.crt": "own"}, nil, []string{"/app/apiserver.crt", "/app/ca.crt"})
	if want := map[string]string{"/app/apiserver.crt": "own"}; !maps.Equal(got, want) {
		t.Errorf("want %v, got %v", want, got)
	}
}
