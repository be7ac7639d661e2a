package suitetest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// suiteBinaries maps the folder of each package that prebuilt has built to its test binary.
var suiteBinaries = map[string]string{}

// prebuilt is vmreplayTest without the go command, which needs two seconds to see that a binary is current. It builds the
// package once, and starts the binary directly, as the ginkgo command does. It suits the tests that neither edit Go
// files nor check what go test contributes.
//
// A flag with two dashes goes to vmreplay, and any other to the binary. Write values after "=".
func prebuilt(t *testing.T, dir, pkg string, flags ...string) testRun {
	t.Helper()
	var own []string
	command := []string{"--", "sh", "-c", `cd "$0" && exec "$@"`, pkg, suiteBinary(t, dir, pkg), "-test.paniconexit0", "-test.timeout=10m"}
	for _, flag := range flags {
		if strings.HasPrefix(flag, "--") {
			own = append(own, flag)
		} else {
			command = append(command, flag)
		}
	}
	return vmreplayTest(t, dir, slices.Concat(own, command)...)
}

func suiteBinary(t *testing.T, dir, pkg string) string {
	t.Helper()
	source := filepath.Join(dir, pkg)
	if path, isBuilt := suiteBinaries[source]; isBuilt {
		return path
	}
	folder, err := os.MkdirTemp(binariesDir, "suite")
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(folder, filepath.Base(pkg)+".test")
	vmreplayTest(t, dir, "-c", "-o", path, pkg).expect(exitOK)
	suiteBinaries[source] = path
	return path
}
