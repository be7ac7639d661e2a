package suitetest

import (
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// simulatedPackage runs a package of the fixture that needs only the standard library.
func simulatedPackage(t *testing.T, args ...string) testRun {
	return vmreplayTest(t, goroutinesFixture, append([]string{"--simulate", "-vet=off"}, args...)...)
}

// socketFolder is shorter than t.TempDir, because the address of a socket holds only about 100 bytes.
func socketFolder(t *testing.T) string {
	dir, err := os.MkdirTemp("", "s")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// forbiddenServer returns the address of a listener that fails the test if anyone connects.
func forbiddenServer(t *testing.T, network, address string) string {
	l, err := net.Listen(network, address)
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if c, err := l.Accept(); err == nil {
			t.Errorf("the suite has reached %s", l.Addr())
			c.Close()
		}
	}()
	t.Cleanup(func() {
		l.Close()
		<-ended
	})
	return l.Addr().String()
}

func TestSocketFilesAndTheRuntime(t *testing.T) {
	dir := socketFolder(t)
	simulatedPackage(t, "./system", "-count=2").with("SOCKET_FOLDER="+dir).expect(exitOK, ` passed, 0 failed`)

	// The runs of a search share the path with each other and with this process.
	path := forbiddenServer(t, "unix", filepath.Join(dir, "server.sock"))
	simulatedPackage(t, "./system", "--budget=6", "--jobs=2").with("SOCKET_FOLDER=" + dir).expect(exitOK)
	left, _ := filepath.Glob(filepath.Join(dir, "*"))
	if len(left) != 1 || left[0] != path {
		t.Errorf("the search has left the files %q, want only %s", left, path)
	}
}

func TestRSAKeysFollowTheSeed(t *testing.T) {
	keys := func(seed string) string {
		out, _ := simulatedPackage(t, "./testdata/keys", "-count=1", "-v", "--seed="+seed).expect(exitOK, ` 3 passed`)
		return regexp.MustCompile(`keys [0-9a-f]{64}`).FindString(out)
	}
	first, again, other := keys("1"), keys("1"), keys("2")
	if first != again || first == other {
		t.Errorf("want the same keys only for the same seed, got %q, %q and %q", first, again, other)
	}
}

func TestSchemasAreCopiedAsThroughJSON(t *testing.T) {
	vmreplayTest(t, "testdata/openapi", "--simulate", "-vet=off", "-count=1", ".").expect(exitOK, ` passed, 0 failed`)
}

func TestOutsideServersAreReasonsAndNoFindings(t *testing.T) {
	dir := socketFolder(t)
	address := forbiddenServer(t, "tcp", "127.0.0.1:0")
	socket := forbiddenServer(t, "unix", filepath.Join(dir, "docker.sock"))
	write(t, dir, map[string]string{
		"kubeconfig": "clusters: [{name: c, cluster: {server: 'https://" + address + "'}}]",
		"docker":     "#!/bin/sh\ntest -S \"${DOCKER_HOST#unix://}\"\n",
	})
	if err := os.Chmod(filepath.Join(dir, "docker"), 0o700); err != nil {
		t.Fatal(err)
	}
	env := []string{
		"MOCK_ADDRESS=" + address, "MOCK_SOCKET=" + socket, "MOCK_DOCKER=" + filepath.Join(dir, "docker"),
		"DOCKER_HOST=unix://" + socket, "KUBECONFIG=" + filepath.Join(dir, "kubeconfig"),
	}
	reasons := []string{`docker.* no network, container runtime or real cluster`}
	for _, target := range []string{
		`registry\.invalid`, `metrics\.invalid`, `database\.invalid`, address, socket, `a real cluster \(through the default kubeconfig\)`, `a container runtime`,
	} {
		reasons = append(reasons, `no network, so it cannot reach [^"\n]*`+target)
	}
	simulatedPackage(t, "./testdata/outside").with(env...).expect(exitFailed, append(reasons, ` 0 passed`)...)

	reasons = append(reasons, `cannot reach database\.invalid;`) // and nothing that earlier tests have tried
	out, _ := simulatedPackage(t, "./testdata/outside", "--budget=2", "--format=json").with(env...).expect(exitInconclusive, reasons...)
	var reports []struct{ Findings []json.RawMessage }
	if err := json.Unmarshal([]byte(out), &reports); err != nil || len(reports) != 1 || len(reports[0].Findings) > 0 {
		t.Errorf("want one report without findings, got the error %v and\n%s", err, out)
	}
}
