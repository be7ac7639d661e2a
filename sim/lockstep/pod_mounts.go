package lockstep

import (
	"cmp"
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

// serviceAccount is the directory of the service account files in every pod.
const serviceAccount = "/var/run/secrets/kubernetes.io/serviceaccount"

// Token is the service account token of every program in a run.
const Token = "token"

// accountFiles returns the contents of the service account directory.
func accountFiles(namespace, certificate string) map[string]string {
	return map[string]string{"token": Token, "namespace": namespace, "ca.crt": certificate}
}

// mounts maps a pod's files to host paths.
type mounts struct {
	// private is the process's own directory on the host. It holds root, which holds the mounts, and
	// the private copies.
	private, root string
	hidden        []string          // the host's files that the pod does not have
	hostPaths     map[string]string // the host path of each mount, by container path
	// image maps container paths to repository files, which are never written.
	image      map[string]string
	workingDir string
	// certificate is the certificate that all parties in the run share.
	certificate tls.Certificate
}

// mount sets the pod's environment and creates its files.
func (p *Pod) mount() (*mounts, error) {
	for name, value := range p.environment() {
		os.Setenv(name, value)
	}
	root, err := os.MkdirTemp(os.Getenv(envAccount), "vmreplay")
	if err != nil {
		return nil, err
	}
	m := &mounts{private: cmp.Or(os.Getenv(envAccount), root), root: root, hidden: hiddenFiles(), hostPaths: map[string]string{}, image: map[string]string{}, workingDir: p.WorkingDir}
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
	// The system trust store, at its usual path in images.
	if err := m.folder("/etc/ssl/certs", map[string]string{"ca-certificates.crt": certificate}); err != nil {
		return nil, err
	}
	// By default, controller-runtime looks for webhook certificates below the temporary directory.
	const defaultCertDir = "/tmp/k8s-webhook-server/serving-certs"
	m.hostPaths[defaultCertDir] = filepath.Join(root, "k8s-webhook-server", "serving-certs")
	for _, folder := range append([]string{defaultCertDir}, p.Certificates...) {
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
	m.hostPaths[name] = filepath.Join(m.root, filepath.Base(name)) // mount only the file, so that the rest of / stays the host's
	return os.WriteFile(m.hostPaths[name], []byte(content), 0o600)
}

func (m *mounts) folder(path string, files map[string]string) error {
	if m.hostPaths[path] == "" {
		m.hostPaths[path] = filepath.Join(m.root, strconv.Itoa(len(m.hostPaths)))
	}
	if err := os.MkdirAll(m.hostPaths[path], 0o755); err != nil {
		return err
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(m.hostPaths[path], name), []byte(content), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// hosts returns the DNS names of the pod's certificate.
func (p *Pod) hosts() []string {
	all := []string{"localhost", apiHost}
	for _, address := range slices.Sorted(maps.Keys(p.Services)) {
		host, _, _ := strings.Cut(address, ":")
		all = append(all, host)
	}
	return slices.Compact(all)
}

// selfSigned creates the certificate that all parties in the run share and trust. Some programs
// check at startup that it is valid for their own Service.
func selfSigned(hosts []string) (certificate, key string, err error) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return "", "", err
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "vmreplay"}, DNSNames: hosts,
		NotBefore: time.Unix(0, 0), NotAfter: time.Now().AddDate(100, 0, 0),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &private.PublicKey, private)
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
