//go:build conformance

package conformance

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// halfDone are admission plug-ins that leave the second half of their work to a controller. They
// are off unless a test that runs it names them.
var halfDone = []string{"StorageObjectInUseProtection", "TaintNodesByCondition", "ServiceAccount"}

// start runs a real kube-apiserver and its etcd until the test ends. change, if not
// nil, has the last word on how.
func start(tb testing.TB, change func(*envtest.Environment)) (*envtest.Environment, *rest.Config) {
	tb.Helper()
	assets := os.Getenv("KUBEBUILDER_ASSETS")
	for _, program := range []string{"kube-apiserver", "etcd"} {
		if _, err := os.Stat(filepath.Join(assets, program)); assets == "" || err != nil {
			tb.Fatalf("%s is not in KUBEBUILDER_ASSETS=%q: run `make conformance`, which builds it", program, assets)
		}
	}
	env := &envtest.Environment{
		ControlPlane:             envtest.ControlPlane{APIServer: &envtest.APIServer{}},
		CRDDirectoryPaths:        crdFolders,
		ErrorIfCRDPathMissing:    true,
		ControlPlaneStartTimeout: 2 * time.Minute,
		ControlPlaneStopTimeout:  time.Minute,
	}
	env.ControlPlane.APIServer.Configure().Append("disable-admission-plugins", halfDone...)
	if change != nil {
		change(env)
	}
	tb.Cleanup(func() { // its servers may be up although the start failed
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

// realServer is the real server.
func realServer(tb testing.TB) *server {
	tb.Helper()
	env, config := start(tb, func(env *envtest.Environment) {
		// Its snapshots would answer continued lists for minutes after etcd has
		// forgotten the state that they continue.
		env.ControlPlane.APIServer.Configure().Append("feature-gates", "ListFromCacheSnapshot=false")
	})
	return &server{name: "real", config: config, compact: func(string) { compactEtcd(tb, env.ControlPlane.Etcd.URL.String()) }}
}

// compactEtcd makes etcd forget its history, as kube-apiserver has it do every
// five minutes.
func compactEtcd(tb testing.TB, url string) {
	tb.Helper()
	ctx, cancel := context.WithTimeout(tb.Context(), patience)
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

// startProgram runs a real program of the control plane until the test ends.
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
	command.Stdout, command.Stderr = log, log
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = command.Process.Kill() // it may have ended by itself
		_ = command.Wait()         // killed: the error says so
		if said, err := os.ReadFile(log.Name()); err == nil && t.Failed() {
			t.Logf("the end of %s's log: %s", name, said[max(0, len(said)-2000):])
		}
	})
}
