package realtime

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// writeServers writes a shell script as both servers.
func writeServers(t *testing.T, dir, script string) {
	t.Helper()
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"kube-apiserver", "etcd"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
}

func TestFindBinaries(t *testing.T) {
	data := t.TempDir()
	t.Setenv("XDG_DATA_HOME", data)
	t.Setenv("KUBEBUILDER_ASSETS", "")
	if _, err := FindBinaries(); err == nil || !strings.Contains(err.Error(), "setup-envtest@latest use") {
		t.Errorf("without servers: want the command that gets them, found %v", err)
	}
	store := filepath.Join(data, "kubebuilder-envtest", "k8s")
	here := "-" + runtime.GOOS + "-" + runtime.GOARCH
	for _, name := range []string{"1.9.0" + here, "1.34.1" + here, "1.35.0-plan9-mips"} {
		writeServers(t, filepath.Join(store, name), "")
	}
	if got, err := FindBinaries(); err != nil || string(got) != filepath.Join(store, "1.34.1"+here) {
		t.Errorf("want the newest servers for this system, found %s, %v", got, err)
	}
	t.Setenv("KUBEBUILDER_ASSETS", data)
	if _, err := FindBinaries(); err == nil || !strings.Contains(err.Error(), "found no kube-apiserver in "+data) {
		t.Errorf("with a wrong KUBEBUILDER_ASSETS: want what is missing, found %v", err)
	}
}

func TestAServerThatExitsIsStartedAgainAndThenReported(t *testing.T) {
	dir, temporary := t.TempDir(), t.TempDir()
	t.Setenv("TMPDIR", temporary)
	starts := filepath.Join(dir, "starts")
	writeServers(t, dir, `case $0 in *etcd) exec /bin/sleep 600;; esac; echo >>'`+starts+`'; echo 'bind: address already in use'; exit 1`)
	_, err := Binaries(dir).Start(t.Context(), StartOptions{})
	if err == nil || !strings.Contains(err.Error(), "kube-apiserver exited at its start (exit status 1): bind: address already in use") {
		t.Errorf("want the server's last words, found %v", err)
	}
	if lines, _ := os.ReadFile(starts); len(lines) != startAttempts {
		t.Errorf("want %d starts, found %d", startAttempts, len(lines))
	}
	if left, _ := os.ReadDir(temporary); len(left) > 0 {
		t.Errorf("want no files left, found %v", left)
	}
}
