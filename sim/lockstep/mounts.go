package lockstep

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"maps"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// serviceAccount is the folder that every pod has.
const serviceAccount = "/var/run/secrets/kubernetes.io/serviceaccount"

// Token is what every program of a run finds in that folder as its own.
const Token = "token"

// accountFiles are what it has in it.
func accountFiles(namespace, certificate string) map[string]string {
	return map[string]string{"token": Token, "namespace": namespace, "ca.crt": certificate}
}

// mounts are the files that a pod has, and where they really are.
type mounts struct {
	root string
	real map[string]string // by the path in the container
	// image are files of the repository, which are only read.
	image      map[string]string
	workingDir string
	// certificate is that of everybody in the run.
	certificate tls.Certificate
}

// mount makes a pod's files.
func (p *Pod) mount() (*mounts, error) {
	for name, value := range p.environment() {
		os.Setenv(name, value)
	}
	root, err := os.MkdirTemp("", "vmreplay")
	if err != nil {
		return nil, err
	}
	m := &mounts{root: root, real: map[string]string{}, image: map[string]string{}, workingDir: p.WorkingDir}
	for name, there := range p.Image {
		if m.image[filepath.Clean(name)], err = filepath.Abs(there); err != nil {
			return nil, err
		}
	}
	certificate, key, err := selfSigned(p.hosts())
	if err != nil {
		return nil, err
	}
	if m.certificate, err = tls.X509KeyPair([]byte(certificate), []byte(key)); err != nil {
		return nil, err
	}
	if err := m.folder(serviceAccount, accountFiles(p.namespace(), certificate)); err != nil {
		return nil, err
	}
	// Whom everybody trusts, as images have it.
	if err := m.folder("/etc/ssl/certs", map[string]string{"ca-certificates.crt": certificate}); err != nil {
		return nil, err
	}
	// controller-runtime looks below the folder for temporary files if nobody says more.
	const usual = "/tmp/k8s-webhook-server/serving-certs"
	m.real[usual] = filepath.Join(root, "k8s-webhook-server", "serving-certs")
	for _, folder := range append([]string{usual}, p.Certificates...) {
		if err := m.folder(folder, map[string]string{"tls.crt": certificate, "tls.key": key, "ca.crt": certificate, "ca.key": key}); err != nil {
			return nil, err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.Files)) {
		if err := m.file(name, p.Files[name]); err != nil {
			return nil, err
		}
	}
	return m, nil
}

func (m *mounts) file(name, content string) error {
	if folder, isFolder := strings.CutSuffix(name, "/"); isFolder {
		return m.folder(folder, nil)
	}
	if folder := filepath.Dir(name); folder != "/" {
		return m.folder(folder, map[string]string{filepath.Base(name): content})
	}
	m.real[name] = filepath.Join(m.root, filepath.Base(name)) // all else in the root is the machine's
	return os.WriteFile(m.real[name], []byte(content), 0o600)
}

func (m *mounts) folder(path string, files map[string]string) error {
	if m.real[path] == "" {
		m.real[path] = filepath.Join(m.root, strconv.Itoa(len(m.real)))
	}
	if err := os.MkdirAll(m.real[path], 0o755); err != nil {
		return err
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(m.real[path], name), []byte(content), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// hosts are the names at which others reach the pod.
func (p *Pod) hosts() []string {
	all := []string{"localhost", apiHost}
	for _, address := range slices.Sorted(maps.Keys(p.Services)) {
		host, _, _ := strings.Cut(address, ":")
		all = append(all, host)
	}
	return slices.Compact(all)
}

// selfSigned is the certificate that everybody in the run has, and trusts. Some programs look
// whether it is for their own Service before they begin.
func selfSigned(hosts []string) (certificate, key string, err error) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return "", "", err
	}
	like := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "vmreplay"}, DNSNames: hosts,
		NotBefore: time.Unix(0, 0), NotAfter: time.Now().AddDate(100, 0, 0),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
	}
	der, err := x509.CreateCertificate(rand.Reader, like, like, &private.PublicKey, private)
	if err != nil {
		return "", "", err
	}
	secret, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		return "", "", err
	}
	text := func(name string, content []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: name, Bytes: content}))
	}
	return text("CERTIFICATE", der), text("PRIVATE KEY", secret), nil
}
