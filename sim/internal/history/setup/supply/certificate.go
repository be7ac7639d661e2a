package supply

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

const pemStart = "-----BEGIN "

// maxSourceSize is the size of the largest file that is searched for a certificate.
const maxSourceSize = 256 << 10

// validAt is a time at which a certificate has to be valid. Runs take place in the days before.
var validAt = time.Date(2030, 2, 1, 0, 0, 0, 0, time.UTC)

// validCertificate returns the first valid certificate in the repository's Go files, tests included, and in its files of
// certificates. If there is none, it returns the certificate of a placeholder Secret.
func (c *Catalogue) validCertificate() string {
	if c.certificate != "" {
		return c.certificate
	}
	paths, _ := source.List(c.Operator.Dir, nil) // a folder that cannot be read is not built either
	for _, path := range paths {
		if info, err := os.Stat(path); err != nil || info.Size() > maxSourceSize || !slices.Contains([]string{".go", ".crt", ".pem"}, filepath.Ext(path)) {
			continue
		}
		text, _ := os.ReadFile(path)
		if c.certificate = certificateIn(text); c.certificate != "" {
			return c.certificate
		}
	}
	placeholder := objectOf(map[string]any{"kind": "ConfigMap"}).WithKeys("ca.crt")
	c.certificate = placeholder.Data()["ca.crt"]
	return c.certificate
}

// certificateIn returns the first valid certificate in a text, such as the source of a Go constant, or "".
func certificateIn(text []byte) string {
	const start, end = pemStart + "CERTIFICATE-----", "-----END CERTIFICATE-----"
	for _, rest := range bytes.Split(text, []byte(start))[1:] {
		body, _, _ := bytes.Cut(rest, []byte(end))
		block, _ := pem.Decode(slices.Concat([]byte(start), body, []byte(end)))
		if block == nil {
			continue
		}
		if parsed, err := x509.ParseCertificate(block.Bytes); err == nil && parsed.NotBefore.Before(validAt) && parsed.NotAfter.After(validAt) {
			return string(pem.EncodeToMemory(block))
		}
	}
	return ""
}
