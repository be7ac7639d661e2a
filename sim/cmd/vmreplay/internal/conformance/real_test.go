//go:build conformance

package conformance

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/vmreplay/vmreplay/sim/internal/util/proctree"
)

// controllerBackedPlugins are admission plug-ins that rely on a controller to finish their work.
// They are disabled unless a test runs that controller and enables them.
var controllerBackedPlugins = []string{"StorageObjectInUseProtection", "TaintNodesByCondition", "ServiceAccount"}

// start runs a real kube-apiserver and its etcd until the test ends. change adjusts the configuration.
func start(tb testing.TB, change func(*envtest.Environment)) (*envtest.Environment, *rest.Config) {
	tb.Helper()
	env := &envtest.Environment{
		ControlPlane: envtest.ControlPlane{
			APIServer: &envtest.APIServer{Path: launcher(tb, "kube-apiserver")},
			Etcd:      &envtest.Etcd{Path: launcher(tb, "etcd")},
		},
		CRDDirectoryPaths:        crdFolders,
		ErrorIfCRDPathMissing:    true,
		ControlPlaneStartTimeout: 2 * time.Minute,
		ControlPlaneStopTimeout:  time.Minute,
	}
	env.ControlPlane.APIServer.Configure().Append("disable-admission-plugins", controllerBackedPlugins...)
	change(env)
	tb.Cleanup(func() { // the servers may be running even if Start failed
		if err := env.Stop(); err != nil {
			tb.Errorf("stopping kube-apiserver: %v", err)
		}
	})
	config, err := env.Start()
	if err != nil {
		tb.Fatalf("starting kube-apiserver: %v", err)
	}
	return env, config
}

// launcher returns a script that runs a server of KUBEBUILDER_ASSETS, and has the kernel kill the server when its parent
// ends. envtest gives a server its own process group, so the server would outlive Ctrl-C and the timeout of go test.
func launcher(tb testing.TB, name string) string {
	tb.Helper()
	assets := os.Getenv("KUBEBUILDER_ASSETS")
	program, err := filepath.Abs(filepath.Join(assets, name))
	if err == nil {
		_, err = os.Stat(program)
	}
	if assets == "" || err != nil {
		tb.Fatalf("%s is not in KUBEBUILDER_ASSETS=%q: run `make conformance`, which builds it", name, assets)
	}
	script := filepath.Join(tb.TempDir(), name)
	text := "#!/bin/sh\nexec setpriv --pdeathsig KILL '" + strings.ReplaceAll(program, "'", `'\''`) + "' \"$@\"\n"
	// A process that is forked during the write would hold the file open, and starting the script would fail as "busy".
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(script, []byte(text), 0o700); err != nil {
		tb.Fatal(err)
	}
	return script
}

// withoutCRDs makes a server start faster, for tests that need only built-in kinds.
func withoutCRDs(env *envtest.Environment) { env.CRDDirectoryPaths = nil }

// realServer starts the real server for the API cases.
func realServer(tb testing.TB) *server {
	tb.Helper()
	env, config := start(tb, func(env *envtest.Environment) {
		// Cache snapshots would serve continued lists for minutes after etcd has compacted their
		// revision.
		env.ControlPlane.APIServer.Configure().Append("feature-gates", "ListFromCacheSnapshot=false")
	})
	return &server{name: "real", config: config, compact: func(string) { compactEtcd(tb, env.ControlPlane.Etcd.URL.String()) }}
}

// compactEtcd compacts etcd's history, as kube-apiserver does every five minutes.
func compactEtcd(tb testing.TB, url string) {
	tb.Helper()
	ctx, cancel := context.WithTimeout(tb.Context(), waitTimeout)
	defer cancel()
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{url}, Context: ctx})
	if err != nil {
		tb.Fatal(err)
	}
	defer client.Close()
	got, err := client.Get(ctx, "none")
	if err != nil {
		tb.Fatal(err)
	}
	if _, err := client.Compact(ctx, got.Header.Revision); err != nil {
		tb.Fatal(err)
	}
}

// startProgram runs a real control plane component until the test ends.
func startProgram(t *testing.T, env *envtest.Environment, name string, args ...string) {
	t.Helper()
	program := filepath.Join(os.Getenv("KUBEBUILDER_ASSETS"), name)
	if _, err := os.Stat(program); err != nil {
		t.Fatalf("%s: run `make conformance`, which builds it: %v", program, err)
	}
	user, err := env.AddUser(envtest.User{Name: name, Groups: []string{"system:masters"}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	access, err := user.KubeConfig()
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(file, access, 0o600); err != nil {
		t.Fatal(err)
	}
	log, err := os.Create(filepath.Join(t.TempDir(), name+".log"))
	if err != nil {
		t.Fatal(err)
	}
	command := exec.Command(program, append(args, "--kubeconfig="+file, "--authentication-kubeconfig="+file,
		"--authorization-kubeconfig="+file, "--leader-elect=false", "--secure-port=0")...)
	command.Stdout, command.Stderr, command.SysProcAttr = log, log, proctree.DiesWithParent()
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = command.Process.Kill() // the process may have exited already
		_ = command.Wait()         // the error only reports that the process was killed
		if output, err := os.ReadFile(log.Name()); err == nil && t.Failed() {
			t.Logf("the end of %s's log: %s", name, output[max(0, len(output)-2000):])
		}
	})
}
