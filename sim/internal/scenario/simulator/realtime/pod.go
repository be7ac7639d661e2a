package realtime

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log"
	"maps"
	"net/http"
	"net/http/httputil"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// apiHost is the API server's name in a pod. It resolves to apiAddress, which leaves the ports of 127.0.0.1 to the
// program.
const apiHost = "kubernetes.default.svc"

var apiAddress = [4]byte{127, 0, 0, 2}

// apiPort returns the API server's port in a pod. That is 443, as in a cluster, unless the program serves a webhook
// there: it listens on all addresses, including apiAddress.
func apiPort(pod *agent.Pod) int {
	port, own := 443, slices.Collect(maps.Values(pod.Services))
	for slices.Contains(own, strconv.Itoa(port)) {
		port += 10000
	}
	return port
}

func orDefault(name string) string { return cmp.Or(name, "default") }

// runPod runs an operator until it exits or is killed, and returns how it ended.
func (p *process) runPod(program *RealProgram, env *agent.Env) protocol.Arrival {
	out := &output{env: env}
	status, err := p.runSandbox(program, out)
	if err != nil {
		p.run.Fail(err)
	}
	if crash := out.crash(); crash != "" {
		return protocol.Arrival{Kind: protocol.Panic, Text: crash}
	}
	return exitOf(cmp.Or(status, errors.New("exit status 0")))
}

func (p *process) runSandbox(program *RealProgram, out io.Writer) (status, err error) {
	root, err := os.MkdirTemp("", "pod")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(root)
	files, err := os.OpenRoot(root)
	if err != nil {
		return nil, err
	}
	defer files.Close()
	if err := p.run.cluster.writeFiles(files, program); err != nil {
		return nil, err
	}
	stopSync := p.syncSecrets(files, &program.Pod)
	defer stopSync()
	box, err := CreateSandbox(p.specOf(program, root, out))
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(p.ctx, box.Kill)()
	server, err := p.serveAPI(box, apiPort(&program.Pod))
	if err == nil {
		defer server.Close()
		p.sandbox.Store(box)
		err = box.Start()
	}
	if err != nil {
		box.Kill()
	}
	status = box.Wait()
	if p.ctx.Err() != nil { // being killed disturbs any of the steps above
		err = nil
	}
	return status, err
}

func (p *process) specOf(program *RealProgram, root string, out io.Writer) *SandboxSpec {
	pod := &program.Pod
	env := map[string]string{"HOSTNAME": "pod", "HOME": "/home/nonroot", "PATH": "/usr/local/bin:/usr/bin:/bin"}
	if !p.run.options.StreamedLists {
		env["KUBE_FEATURE_WatchListClient"] = "false"
	}
	maps.Copy(env, pod.Env)
	fromShell, _ := mask.ShellVariables(pod.Env) // opening the source tree has reported a missing one
	maps.Copy(env, fromShell)
	env["KUBERNETES_SERVICE_HOST"], env["KUBERNETES_SERVICE_PORT"] = apiHost, strconv.Itoa(apiPort(pod))
	spec := &SandboxSpec{
		Root: root, Program: program.Binary, Args: append([]string{cmp.Or(pod.Command, p.name)}, pod.Args...),
		WorkingDir: filepath.Join("/", pod.WorkingDir), Hostname: env["HOSTNAME"], Output: out,
	}
	for name, value := range env {
		spec.Env = append(spec.Env, name+"="+value)
	}
	return spec
}

// serveAPI serves the engine as the API server inside a pod.
func (p *process) serveAPI(box *SandboxProcess, port int) (*http.Server, error) {
	pair, err := tls.X509KeyPair(p.run.cluster.certificate, p.run.cluster.key)
	if err != nil {
		return nil, err
	}
	listener, err := box.Listen(apiAddress, port)
	if err != nil {
		return nil, err
	}
	quiet := log.New(io.Discard, "", 0)
	server := &http.Server{
		Handler: &httputil.ReverseProxy{
			Transport: p, Rewrite: func(*httputil.ProxyRequest) {}, FlushInterval: -1, ErrorLog: quiet,
			ErrorHandler: func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }, // the client sees a reset
		},
		TLSConfig: &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12}, ErrorLog: quiet, ReadHeaderTimeout: time.Minute,
	}
	go server.ServeTLS(listener, "", "") //nolint:errcheck // it ends when the server is closed
	return server, nil
}
