package checkout

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// loggingInMain looks for its cluster as client-go's default loader does, and runs the login program of the
// kubeconfig that it finds.
const loggingInMain = `package main

import (
	"fmt"
	"os"
	"os/exec"
)

func main() {
	for _, path := range []string{os.Getenv("KUBECONFIG"), os.Getenv("HOME") + "/.kube/config"} {
		if login, err := os.ReadFile(path); err == nil {
			fmt.Println("logs in with", path, exec.Command("sh", "-c", string(login)).Run())
		}
	}
	fmt.Println("token:" + os.Getenv("GITHUB_TOKEN"), "region:" + os.Getenv("REGION"))
	os.Exit(0)
}
`

func TestUsersClusterIsOutOfReach(t *testing.T) {
	scratch := t.TempDir()
	login := "touch '" + filepath.Join(scratch, "logged-in") + "'"
	home := testfiles.New(t, map[string]string{"production.yaml": login, ".kube/config": login})
	keepGoSettings(t)
	t.Setenv("HOME", home)
	t.Setenv("KUBECONFIG", filepath.Join(home, "production.yaml"))
	t.Setenv("GITHUB_TOKEN", "the user's")
	t.Setenv("REGION", "north")
	_, s := operatorWith(t, loggingInMain)
	var engine podEngine
	s.Runner(None)(func(time.Time) protocol.Engine { return &engine }, bubble.Options{})
	if diff := cmp.Diff([]string{"info : token: region:", "ended: exit status 0"}, engine.log); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	if len(buildtest.ModTimes(t, scratch)) > 1 {
		t.Error("the login program of the user's kubeconfig has run")
	}
}

// keepGoSettings makes the go command keep its caches when the test changes HOME.
func keepGoSettings(t *testing.T) {
	t.Helper()
	config, _ := os.UserConfigDir() // the go command writes its counters there
	t.Setenv("XDG_CONFIG_HOME", config)
	for _, name := range []string{"GOCACHE", "GOMODCACHE", "GOENV", "GOPATH"} {
		value, err := exec.Command("go", "env", name).Output()
		if err != nil {
			t.Fatal(err)
		}
		t.Setenv(name, strings.TrimSpace(string(value)))
	}
}
