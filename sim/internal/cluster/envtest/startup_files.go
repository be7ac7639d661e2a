package envtest

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apiserver/pkg/audit/policy"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"
	"sigs.k8s.io/yaml"
)

// A fileCheck returns an error for content that kube-apiserver cannot load.
type fileCheck func(content []byte) error

// fileChecks holds the flags whose files kube-apiserver loads when it starts.
var fileChecks = map[string]fileCheck{
	"admission-control-config-file":            checkAdmissionFile,
	"audit-policy-file":                        parsesWith(policy.LoadPolicyFromBytes),
	"audit-webhook-config-file":                parsesWith(clientcmd.Load),
	"authentication-config":                    hasKind("AuthenticationConfiguration"),
	"authentication-token-webhook-config-file": parsesWith(clientcmd.Load),
	"authorization-config":                     hasKind("AuthorizationConfiguration"),
	"authorization-policy-file":                anyContent,
	"authorization-webhook-config-file":        parsesWith(clientcmd.Load),
	"client-ca-file":                           parsesWith(cert.ParseCertsPEM),
	"egress-selector-config-file":              hasKind("EgressSelectorConfiguration"),
	"encryption-provider-config":               hasKind("EncryptionConfiguration", "EncryptionConfig"),
	"etcd-cafile":                              anyContent,
	"etcd-certfile":                            anyContent,
	"etcd-keyfile":                             anyContent,
	"kubelet-certificate-authority":            anyContent,
	"kubelet-client-certificate":               anyContent,
	"kubelet-client-key":                       anyContent,
	"oidc-ca-file":                             parsesWith(cert.ParseCertsPEM),
	"proxy-client-cert-file":                   parsesWith(cert.ParseCertsPEM),
	"proxy-client-key-file":                    parsesWith(keyutil.ParsePrivateKeyPEM),
	"requestheader-client-ca-file":             parsesWith(cert.ParseCertsPEM),
	"service-account-key-file":                 parsesWith(keyutil.ParsePublicKeysPEM),
	"service-account-signing-key-file":         parsesWith(keyutil.ParsePrivateKeyPEM),
	"tls-cert-file":                            parsesWith(cert.ParseCertsPEM),
	"tls-private-key-file":                     parsesWith(keyutil.ParsePrivateKeyPEM),
	"token-auth-file":                          checkTokenFile,
	"tracing-config-file":                      anyContent,
}

// loadedOnlyWith holds the flags whose files kube-apiserver ignores without another flag.
var loadedOnlyWith = map[string]string{
	"oidc-ca-file":           "oidc-issuer-url",
	"proxy-client-cert-file": "proxy-client-key-file",
	"proxy-client-key-file":  "proxy-client-cert-file",
}

func (f knownFlags) checkFiles(files map[string][]byte) error {
	for _, name := range slices.Sorted(maps.Keys(fileChecks)) {
		path := f.value(name)
		other := loadedOnlyWith[name]
		if path == "" || other != "" && f.value(other) == "" {
			continue
		}
		content, isReadable := files[path]
		if !isReadable {
			return fmt.Errorf("--%s: expected a readable file at %s", name, path)
		}
		if err := fileChecks[name](content); err != nil {
			return fmt.Errorf("--%s=%s: %w", name, path, err)
		}
	}
	return nil
}

func anyContent([]byte) error { return nil }

func parsesWith[T any](parse func([]byte) (T, error)) fileCheck {
	return func(content []byte) error {
		_, err := parse(content)
		return err
	}
}

// hasKind checks only the kind of a configuration, because its versions and fields differ between releases.
func hasKind(kinds ...string) fileCheck {
	return func(content []byte) error {
		var document struct{ Kind string }
		if err := yaml.Unmarshal(content, &document); err != nil {
			return err
		}
		if !slices.Contains(kinds, document.Kind) {
			return fmt.Errorf("expected the kind %s, found %q", kinds[0], document.Kind)
		}
		return nil
	}
}

// checkAdmissionFile also accepts the two older formats, which have no kind.
func checkAdmissionFile(content []byte) error {
	var document map[string]any
	if err := yaml.Unmarshal(content, &document); err != nil {
		return err
	}
	if document["imagePolicy"] != nil || document["podNodeSelectorPluginConfig"] != nil {
		return nil
	}
	return hasKind("AdmissionConfiguration")(content)
}

func checkTokenFile(content []byte) error {
	reader := csv.NewReader(bytes.NewReader(content))
	reader.FieldsPerRecord = -1
	records, err := reader.ReadAll()
	for i, record := range records {
		if len(record) < 3 {
			return fmt.Errorf("expected a token, a user and a UID in record %d, found %d columns", i+1, len(record))
		}
	}
	return err
}
