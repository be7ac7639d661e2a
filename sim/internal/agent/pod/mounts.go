package pod

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"maps"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
	"github.com/vmreplay/vmreplay/sim/internal/agent/network"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// serviceAccount is the directory of the service account files in every pod.
const serviceAccount = "/var/run/secrets/kubernetes.io/serviceaccount"

// defaultCertDir is where controller-runtime looks for webhook certificates: below the temporary directory.
const defaultCertDir = "/tmp/k8s-webhook-server/serving-certs"

// accountFiles returns the contents of the service account directory.
func accountFiles(namespace, certificate string) map[string]string {
	return map[string]string{"token": protocol.Token, "namespace": namespace, "ca.crt": certificate}
}

// resolverConfig returns the file /etc/resolv.conf as the kubelet writes it. No name server is ever asked, but programs
// read the cluster's domain from the search list.
func resolverConfig(namespace string) string {
	return "search " + namespace + ".svc.cluster.local svc.cluster.local cluster.local\nnameserver 127.0.0.1\noptions ndots:5\n"
}

// mounts maps a pod's files to host paths.
type mounts struct {
	// private is the process's own directory on the host. It holds root, which holds the mounts, and
	// the private copies.
	private, root string
	hidden        []string          // the host's files that the pod does not have
	hostPaths     map[string]string // the host path of each mount, by container path
	// image maps container paths to repository files, which are never written.
	image map[string]string
	// entries maps each folder that leads to a mount or to a file of the image to the names that do so.
	entries map[string][]string
	// workingDir is the container's directory, and startDir is the process's when the program starts.
	workingDir, startDir string
	// fillsWorkingDir reports whether the Pod puts any file into workingDir.
	fillsWorkingDir bool
	// followsHostLinks gives a file one private copy, by whichever of the host's symbolic links the program reaches it.
	// A pod has its mounts at fixed paths instead, such as /var/run, wherever those lead on the host.
	followsHostLinks bool
	// sharesHost makes the program write the host's files in place, as the programs that it starts do.
	sharesHost bool
	removed    removals
	// certificate is the certificate that all parties in the run share.
	certificate tls.Certificate
}

// mountPod sets the pod's environment and creates its files.
func mountPod(p *agent.Pod) (*mounts, error) {
	for name, value := range environmentOf(p) {
		os.Setenv(name, value)
	}
	root, err := os.MkdirTemp(os.Getenv(envAccount), "vmreplay")
	if err != nil {
		return nil, err
	}
	m := &mounts{private: cmp.Or(os.Getenv(envAccount), root), root: root, hidden: hiddenFiles(), hostPaths: map[string]string{}, image: map[string]string{}, workingDir: p.WorkingDir}
	if podFiles != nil { // the program's packages have been initialized with those files
		m.sharesHost = podFiles.sharesHost
		m.removed.names, m.removed.hasMarks = podFiles.removed.state()
	}
	m.startDir, _ = syscall.Getwd() // on failure, a change of directory goes unnoticed
	for name, there := range p.Image {
		if m.image[filepath.Clean(name)], err = filepath.Abs(there); err != nil {
			return nil, err
		}
	}
	certificate, key, err := selfSigned(hostsOf(p))
	if err != nil {
		return nil, err
	}
	if m.certificate, err = tls.X509KeyPair([]byte(certificate), []byte(key)); err != nil {
		return nil, err
	}
	if err := m.folder(serviceAccount, accountFiles(p.NamespaceOrDefault(), certificate)); err != nil {
		return nil, err
	}
	// The system trust store, at its usual path in images.
	if err := m.folder("/etc/ssl/certs", map[string]string{"ca-certificates.crt": certificate}); err != nil {
		return nil, err
	}
	if err := m.file("/etc/resolv.conf", resolverConfig(p.NamespaceOrDefault())); err != nil {
		return nil, err
	}
	m.hostPaths[defaultCertDir] = filepath.Join(root, "k8s-webhook-server", "serving-certs")
	certificateFiles := map[string]string{"tls.crt": certificate, "tls.key": key, "ca.crt": certificate, "ca.key": key}
	for _, folder := range append([]string{defaultCertDir}, p.Certificates...) {
		if err := m.folder(folder, certificateFiles); err != nil {
			return nil, err
		}
	}
	for _, path := range p.CertificateFiles {
		name := "tls" + filepath.Ext(path)
		if certificateFiles[name] == "" {
			return nil, fmt.Errorf("certificateFiles: expected a path that ends in .crt or .key, found %q: list a folder under certificates, and any other file under files", path)
		}
		if err := m.file(path, certificateFiles[name]); err != nil {
			return nil, err
		}
	}
	names := slices.Sorted(maps.Keys(p.Files))
	for _, name := range names {
		if i, _ := slices.BinarySearch(names, name+"/"); i < len(names) && strings.HasPrefix(names[i], name+"/") {
			continue // another entry makes a folder of this one
		}
		if err := m.file(name, p.Files[name]); err != nil {
			return nil, err
		}
	}
	m.addEntries(slices.Concat(names, p.Certificates, p.CertificateFiles))
	return m, nil
}

// addEntries records the folders that lead to the image's files, to the Pod's mounts and to the
// service account.
func (m *mounts) addEntries(mounted []string) {
	m.entries = map[string][]string{}
	add := func(name string) {
		for name = m.inWorkingDir(name); name != "/"; name = filepath.Dir(name) {
			if folder := filepath.Dir(name); resolveUnder(m.hostPaths, folder) == "" { // a mount hides the image
				m.entries[folder] = append(m.entries[folder], filepath.Base(name))
			}
		}
	}
	for _, name := range slices.AppendSeq(mounted, maps.Keys(m.image)) {
		add(name)
	}
	m.fillsWorkingDir = m.describes(m.inWorkingDir("."))
	add(serviceAccount)
}

// inWorkingDir makes a path of the Pod absolute.
func (m *mounts) inWorkingDir(name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join("/", m.workingDir, name)
}

// mounted returns the host path of a mount, or of a folder that leads to one. The mounts form one
// tree, so that a mount is an entry of the mount around it.
func (m *mounts) mounted(name string) string {
	return cmp.Or(resolveUnder(m.hostPaths, name), filepath.Join(m.root, "mounts", name))
}

// file mounts a file without hiding others. If neither the image nor the host has its folder, the whole
// folder is a mount, in which a program can watch for the files that it writes.
func (m *mounts) file(name, content string) error {
	if strings.HasSuffix(name, "/") {
		return m.folder(name, nil)
	}
	name = m.inWorkingDir(name)
	there := m.mounted(name)
	m.hostPaths[name] = there
	folder := filepath.Dir(name)
	shares := func(copied string) bool { return hostfile.IsBelow(copied, folder) || hostfile.IsBelow(folder, copied) }
	if !hostfile.Exists(folder) && !slices.ContainsFunc(slices.Collect(maps.Keys(m.image)), shares) {
		m.hostPaths[folder] = m.mounted(folder)
	}
	// The file replaces a folder of certificates with the same name.
	return cmp.Or(os.RemoveAll(there), hostfile.MakeFolder(filepath.Dir(there)), hostfile.Write(there, content))
}

func (m *mounts) folder(path string, files map[string]string) error {
	if path = m.inWorkingDir(path); m.hostPaths[path] == "" {
		m.hostPaths[path] = m.mounted(path)
	}
	if err := hostfile.MakeFolder(m.hostPaths[path]); err != nil {
		return err
	}
	for name, content := range files {
		if err := hostfile.Write(filepath.Join(m.hostPaths[path], name), content); err != nil {
			return err
		}
	}
	return nil
}

// hostsOf returns the DNS names of the pod's certificate.
func hostsOf(p *agent.Pod) []string {
	all := []string{"localhost", network.APIHost}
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
