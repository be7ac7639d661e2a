package stocktest

import (
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// modulesPerNight is the number of generated modules, of 20 packages each, that one night compares.
const modulesPerNight = 5

// firstSeedOfToday gives every night other modules. The name of a failing subtest has the seed for -first.
func firstSeedOfToday() uint64 {
	day := time.Since(time.Unix(0, 0)) / (24 * time.Hour)
	return uint64(day) * modulesPerNight
}

var (
	firstSeed   = flag.Uint64("first", firstSeedOfToday(), "the seed of the night's first module")
	moduleCount = flag.Uint64("modules", modulesPerNight, "the number of the night's modules")
	keptFolder  = flag.String("keep", "", "an absolute folder that keeps the generated modules")
)

// checkout is the root of vmreplay's repository.
var checkout, _ = filepath.Abs("../../../../..")

// binary is the path of the command. TestMain builds the command unless make has.
var binary = os.Getenv("VMREPLAY_UNDER_TEST")

func TestMain(m *testing.M) {
	if flag.Parse(); testing.Short() {
		fmt.Println("-short skips this package, which compiles Ginkgo with the patched runtime")
		return
	}
	if binary == "" {
		dir, err := os.MkdirTemp("", "vmreplay-stocktest")
		if err != nil {
			panic(err)
		}
		defer os.RemoveAll(dir)
		binary = filepath.Join(dir, "vmreplay")
		if out, err := exec.Command("go", "build", "-ldflags=-s -w", "-o", binary, "../..").CombinedOutput(); err != nil {
			panic(fmt.Sprintf("build vmreplay: %v\n%s", err, out))
		}
	}
	m.Run()
}

// dependOnSources keeps go test from reusing a result after an edit of vmreplay. It does not see what a child process reads.
func dependOnSources(t *testing.T) {
	if err := filepath.WalkDir(filepath.Join(checkout, "sim"), func(_ string, _ fs.DirEntry, err error) error { return err }); err != nil {
		t.Fatal(err)
	}
}

func compareModule(t *testing.T, seed uint64, size int) {
	dependOnSources(t)
	t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { newModule(t, seed, size).compareInAllModes() })
}

func TestAFewPackagesAgreeWithStockGo(t *testing.T) {
	// After a change of the generator, choose other seeds that have these cases, each of which has once passed wrongly.
	compareModule(t, 8, 4)    // an edit of a link below an os.Root
	compareModule(t, 2370, 4) // an edit of a folder in /dev/shm, and -list= and -ginkgo.dry-run=0 behind a pipe
	compareModule(t, 732, 1)  // one Go test declares all specs, and another runs them
}

func TestManyPackagesAgreeWithStockGo(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: links hundreds of test binaries")
	}
	for i := range *moduleCount {
		compareModule(t, *firstSeed+i, 20)
	}
}
