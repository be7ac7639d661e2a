package realtime

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// writeFiles fills the root directory of a pod: first its image, then its mounts.
func (c *Cluster) writeFiles(root *os.Root, program *RealProgram) error {
	pod, certificate, key := &program.Pod, string(c.certificate), string(c.key)
	for name, source := range pod.Image {
		if !filepath.IsAbs(source) {
			source = filepath.Join(program.Dir, source)
		}
		if err := copyInto(root, name, source); err != nil {
			return err
		}
	}
	const account = "/var/run/secrets/kubernetes.io/serviceaccount/"
	files := map[string]string{
		account + "token": protocol.Token, account + "namespace": orDefault(pod.Namespace), account + "ca.crt": certificate,
		"/etc/ssl/certs/ca-certificates.crt": certificate, "/tmp/": "", "/home/nonroot/": "", pod.WorkingDir + "/": "",
		"/etc/hosts":  "127.0.0.1 localhost\n127.0.0.2 " + apiHost + " " + apiHost + ".cluster.local\n",
		"/etc/passwd": "nonroot:x:65532:65532::/home/nonroot:/sbin/nologin\n",
	}
	folders := append([]string{"/tmp/k8s-webhook-server/serving-certs"}, pod.Certificates...) // the first is controller-runtime's default
	secret := map[string]string{"tls.crt": certificate, "tls.key": key, "ca.crt": certificate, "ca.key": key}
	maps.Copy(files, mountedFiles(secret, folders, pod.CertificateFiles))
	for _, dir := range pod.Secrets {
		files[dir+"/"] = ""
	}
	maps.Copy(files, pod.Files)
	var errs []error
	for name, content := range files {
		errs = append(errs, writeFile(root, name, []byte(content), 0o644))
	}
	return errors.Join(errs...)
}

// mountedFiles returns the files that a Secret's data becomes, by path. Each folder gets all keys, and each single file
// gets the key that has its name. A name such as apiserver.crt stands for tls.crt.
func mountedFiles[Content any](data map[string]Content, folders, singleFiles []string) map[string]Content {
	files := map[string]Content{}
	for _, folder := range folders {
		for key, content := range data {
			files[path.Join(folder, key)] = content
		}
	}
	for _, file := range singleFiles {
		key := path.Base(file)
		if key != "ca.crt" && key != "ca.key" {
			key = "tls" + path.Ext(file)
		}
		if content, ok := data[key]; ok {
			files[file] = content
		}
	}
	return files
}

// writeFile writes a file of a pod, or creates a directory if the name ends with a slash.
func writeFile(root *os.Root, name string, content []byte, mode fs.FileMode) error {
	local := path.Join(".", path.Clean("/"+name))
	if strings.HasSuffix(name, "/") {
		return root.MkdirAll(local, 0o755)
	}
	if err := root.MkdirAll(path.Dir(local), 0o755); err != nil {
		return err
	}
	return root.WriteFile(local, content, mode)
}

// copyInto copies a file or a directory of the repository, so that the operator cannot change the original.
func copyInto(root *os.Root, name, source string) error {
	return filepath.WalkDir(source, func(file string, _ fs.DirEntry, err error) error {
		info, missing := os.Stat(file)
		if err != nil || missing != nil || !info.Mode().IsRegular() { // the image may copy what only its build generates
			return nil //nolint:nilerr // as in the simulation, the program finds the file missing
		}
		content, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		return writeFile(root, name+strings.TrimPrefix(file, source), content, info.Mode().Perm()|0o600)
	})
}
