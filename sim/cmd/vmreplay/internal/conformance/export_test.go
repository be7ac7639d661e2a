//go:build conformance

package conformance

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/go-logr/logr"
	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/gomega"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/vmreplay/vmreplay/sim/internal/finding/export/exporttest"
)

// exportClient is the client of the specs in exported_*_test.go, which are as vmreplay export writes them.
var exportClient client.Client

// suiteKubeconfig is the variable that makes the test binary the suite of those specs.
const suiteKubeconfig = "EXPORTED_SUITE_KUBECONFIG"

// TestExportedSpecs runs each exported spec on a real API server, against an operator with the bugs and against one
// without. Ginkgo runs one suite in a process, and a red spec waits for a minute, so each run gets a process.
func TestExportedSpecs(t *testing.T) {
	if kubeconfig := os.Getenv(suiteKubeconfig); kubeconfig != "" {
		runExportedSuite(t, kubeconfig)
		return
	}
	specs, err := filepath.Glob("exported_*_test.go")
	if err != nil || len(specs) == 0 {
		t.Fatalf("expected exported specs, found none: %v", err)
	}
	t.Parallel()
	var runs sync.WaitGroup
	defer runs.Wait()
	for _, c := range []struct {
		quirks []string
		says   string
	}{{[]string{"sticky", "recreates", "no-default-port", "creates-only"}, "the bug is there"}, {nil, "1 Passed"}} {
		kubeconfig := startSiteOperator(t, c.quirks)
		for _, spec := range specs {
			runs.Go(func() {
				suite := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestExportedSpecs$", "-ginkgo.no-color", "-ginkgo.focus-file="+spec)
				suite.Env = append(os.Environ(), suiteKubeconfig+"="+kubeconfig, "CONFORMANCE_SUMMARY=")
				if out, err := suite.CombinedOutput(); (err == nil) != (c.quirks == nil) || !strings.Contains(string(out), c.says) {
					t.Errorf("%s with the quirks %v: expected %q, found %v:\n%s", spec, c.quirks, c.says, err, out)
				}
			})
		}
	}
}

// startSiteOperator runs an API server and the operator until the test ends, and returns the path of a kubeconfig.
func startSiteOperator(t *testing.T, quirks []string) string {
	env, config := start(t, func(env *envtest.Environment) {
		env.CRDDirectoryPaths = []string{"../../../../internal/finding/export/exporttest/sites.yaml"}
	})
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- exporttest.Run(ctx, config, logr.Discard(), quirks...) }()
	t.Cleanup(func() {
		if cancel(); <-ended != nil {
			t.Error("the operator did not start")
		}
	})
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(kubeconfig, env.KubeConfig, 0o600); err != nil {
		t.Fatal(err)
	}
	return kubeconfig
}

func runExportedSuite(t *testing.T, kubeconfig string) {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err == nil {
		exportClient, err = client.New(config, client.Options{})
	}
	if err != nil {
		t.Fatal(err)
	}
	gomega.RegisterFailHandler(ginkgo.Fail)
	ginkgo.RunSpecs(t, "exported findings")
}
