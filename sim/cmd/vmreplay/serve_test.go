package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/servecmd"
)

func TestServe(t *testing.T) {
	file := filepath.Join(t.TempDir(), "kubeconfig")
	const scenario = "../../../scenarios/ovn/target-pod-not-created.yaml"
	for _, args := range [][]string{{}, {"--time", "still", "--scenario", scenario, "--at", "5s"}, {"--kubeconfig", file}, {"--kubeconfig", file}} {
		code, out, err := call(t, append([]string{"serve", "--for", "1ms"}, args...)...)
		_, rest, _ := strings.Cut(out, "KUBECONFIG=")
		path, _, _ := strings.Cut(rest, "\n")
		if _, left := os.Stat(path); code != exitOK || path == "" || !os.IsNotExist(left) {
			t.Errorf("%v: want exit code 0 and the kubeconfig removed on exit, got %d, %v\n%s%s", args, code, left, out, err)
		}
	}
	if _, out, _ := call(t, "serve", "--for", "1ms", "--kubeconfig", "-"); !strings.HasPrefix(out, "apiVersion: v1\n") {
		t.Errorf("want the kubeconfig printed, got %s", out)
	}
	const command = "test -s $KUBECONFIG && test $USE_EXISTING_CLUSTER = true && echo inside && exit 7"
	if code, out, err := call(t, "serve", "--bare", "--", "sh", "-c", command); code != 7 || out != "inside\n" {
		t.Errorf("want the command's exit code 7 and its output, got %d\n%s%s", code, out, err)
	}
	if code, _, err := call(t, "serve", "--bare", "--", "sh", "-c", "kill -9 $$"); code != 137 {
		t.Errorf("want 137 for a command that was killed, as in a shell, got %d\n%s", code, err)
	}
	if code, _, err := call(t, "serve", "--bare", "--for", "10ms", "--", "sleep", "60"); code != exitBadInput || !strings.Contains(err, "sleep was stopped because the time limit of --for expired") {
		t.Errorf("want the command stopped by --for, got %d\n%s", code, err)
	}
	if err := os.WriteFile(file, []byte("mine"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, wrong := range []struct{ args, text string }{
		{"--time stil", `unknown mode "stil" (did you mean "still"?)`},
		{"--kubeconfig " + file, file},
		{"--crds " + t.TempDir(), "want CustomResourceDefinitions, found none"},
		{"--port 99999999", "--port 99999999: "},
		{"--bare --scenario x.yaml", "use one of them"},
		{"--isolate", "expected a command after --"},
		{"true", `expected -- before a command, found "true"`},
		{"--scenario ../../../scenarios/ovn", "serve takes one scenario"},
	} {
		code, out, err := call(t, append([]string{"serve", "--for", "1ms"}, strings.Fields(wrong.args)...)...)
		if code != exitBadInput || out != "" || !strings.Contains(err, wrong.text) {
			t.Errorf("serve %s: want exit code 2 and %q, got %d\n%s%s", wrong.args, wrong.text, code, out, err)
		}
	}
}

func TestServeIsolatesOnlyGoTestsByDefault(t *testing.T) {
	for command, want := range map[string]bool{
		"go test ./...": true, "/usr/bin/go -C api test": true, "go tool ginkgo -r": true, "bin/ginkgo -r": true, "gotestsum": true,
		"go run ./cmd test": false, "go": false, "kubectl get pods": false, "sh -c true": false, "make test": false, "": false,
	} {
		if got := servecmd.RunsGoTests(strings.Fields(command)); got != want {
			t.Errorf("runsGoTests(%q) = %t, want %t", command, got, want)
		}
	}
}
