package realtime

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"path"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/cert"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
)

// syncSecrets keeps the files of mounted Secrets up to date, as a kubelet does.
func (p *process) syncSecrets(root *os.Root, pod *agent.Pod) (stop func()) {
	if len(pod.Secrets)+len(pod.Certificates)+len(pod.CertificateFiles) == 0 {
		return func() {}
	}
	ctx, cancel := context.WithCancel(p.ctx)
	versions := map[string]string{}
	sync := func() {
		for _, secret := range p.secretsIn(ctx, orDefault(pod.Namespace)) {
			if versions[secret.Name] == secret.ResourceVersion {
				continue
			}
			versions[secret.Name] = secret.ResourceVersion
			folders, singleFiles := mountsOf(&secret, pod)
			for file, content := range mountedFiles(secret.Data, folders, singleFiles) {
				_ = writeFile(root, file, content, 0o644) // on failure the program finds the file missing
			}
		}
	}
	sync()
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			time.Sleep(250 * time.Millisecond)
			sync()
		}
	}()
	return func() { cancel(); <-done }
}

// secretsIn returns nothing if the list fails, because it is repeated soon.
func (p *process) secretsIn(ctx context.Context, namespace string) []corev1.Secret {
	resp, err := p.run.plane.Do(ctx, http.MethodGet, path.Join("/api/v1/namespaces", namespace, "secrets"), nil, nil)
	if err != nil {
		return nil
	}
	defer resp.Body.Close()
	var list corev1.SecretList
	if json.NewDecoder(resp.Body).Decode(&list) != nil {
		return nil
	}
	return list.Items
}

// mountsOf returns the paths at which a pod has a Secret. A Pod does not name the Secrets behind its
// certificates, so those are recognized by a certificate for one of its Services. An operator that issues that
// certificate itself also replaces the authorities of its webhooks, and must then serve it.
func mountsOf(secret *corev1.Secret, pod *agent.Pod) (folders, singleFiles []string) {
	if dir := pod.Secrets[secret.Name]; dir != "" {
		return []string{dir}, nil
	}
	chain, err := cert.ParseCertsPEM(secret.Data[corev1.TLSCertKey])
	if err != nil {
		return nil, nil
	}
	for address := range pod.Services {
		if host, _, _ := strings.Cut(address, ":"); chain[0].VerifyHostname(host) == nil {
			return pod.Certificates, pod.CertificateFiles
		}
	}
	return nil, nil
}
