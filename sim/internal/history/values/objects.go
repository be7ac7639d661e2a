package values

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"math/big"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// objects returns the manifests of what a change refers to.
func (x *referenceIndex) objects(c delta.FieldChange) (all []map[string]any) {
	references := x.newReferences(c)
	for _, r := range references {
		for _, other := range references {
			if other.referent == r.referent {
				r.keys = slices.Concat(r.keys, other.keys)
			}
		}
		for _, o := range x.manifests(r) {
			if !slices.ContainsFunc(all, func(known map[string]any) bool { return known["kind"] == o["kind"] && nameOf(known) == nameOf(o) }) {
				all = append(all, o)
			}
		}
	}
	return all
}

// classes are the manifests of the cluster-scoped kinds to which fields refer, without names.
var classes = map[string]string{
	"PriorityClass": `{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, value: 1000}`,
	"RuntimeClass":  `{apiVersion: node.k8s.io/v1, kind: RuntimeClass, handler: runc}`,
	"IngressClass":  `{apiVersion: networking.k8s.io/v1, kind: IngressClass, spec: {controller: example.com/ingress}}`,
}

// manifests returns the object that a reference names, preceded by the objects that it needs. It returns nil if
// the kind is unknown.
func (x *referenceIndex) manifests(r reference) []map[string]any {
	if len(validation.IsDNS1123Subdomain(r.name)) > 0 || strings.HasPrefix(r.name, "system-") {
		return nil
	}
	o := map[string]any{"apiVersion": "v1", "kind": r.kind, "metadata": map[string]any{"name": r.name, "namespace": namespaceOf(x.sites.sample)}}
	switch r.kind {
	case "Secret", "ConfigMap":
		x.addData(o, r)
	case "ServiceAccount":
	case "PersistentVolumeClaim":
		o["spec"] = parse(smallClaim)
	case "StorageClass":
		o = discover.NewStorageClass(r.name)
	case "PriorityClass", "RuntimeClass", "IngressClass":
		o = jsonobj.WithKey(asMap(parse(classes[r.kind])), "metadata", map[string]any{"name": r.name})
	default:
		return x.corpus.copyOf(r.referent, namespaceOf(x.sites.sample))
	}
	return []map[string]any{o}
}

// addData gives a Secret or ConfigMap the keys that are named or usual. The content depends only on
// the object's name and the key.
func (x *referenceIndex) addData(o map[string]any, r reference) {
	keys := slices.Concat(r.keys, x.keys[r.referent], x.corpus.keysOf(r.referent))
	switch {
	case r.kind == "ConfigMap":
		keys = append(keys, "value")
	case named(r.field, "*pull*"):
		o["type"], keys = "kubernetes.io/dockerconfigjson", append(keys, ".dockerconfigjson")
	default:
		keys = append(keys, "username", "password", "token", "tls.crt", "tls.key", "ca.crt")
	}
	data := map[string]any{}
	for _, key := range keys {
		text := r.name
		switch {
		case len(validation.IsConfigMapKey(key)) > 0:
			continue
		case key == ".dockerconfigjson":
			text = `{"auths":{}}`
		case named(key, "*json *yaml *yml"):
			text = "{}"
		case strings.HasSuffix(key, ".crt") || strings.HasSuffix(key, ".key"):
			if !isCertificate(r) && !slices.Contains(r.keys, key) {
				continue
			}
			text = keyPair()[key[len(key)-len("crt"):]]
		}
		if r.kind == "Secret" {
			mask.Public(text)
			text = base64.StdEncoding.EncodeToString([]byte(text))
		}
		data[key] = text
	}
	o["data"] = data
}

func isCertificate(r reference) bool { return named(r.field+" "+r.name, "*tls* *cert* *ssl* ca*") }

// keyPair returns a self-signed certificate ("crt") and its key ("key") as PEM. The key protects
// nothing: its seed is all zeros. Ed25519 signatures use no randomness.
var keyPair = sync.OnceValue(func() map[string]string {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "example.com"}, DNSNames: []string{"example.com"},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
	}
	certificate, _ := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key) // cannot fail: the arguments are constant
	private, _ := x509.MarshalPKCS8PrivateKey(key)
	return map[string]string{
		"crt": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})),
		"key": string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})),
	}
})
