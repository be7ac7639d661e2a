package main

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

func TestTryDoesNotPassAnOperatorThatDoesNothing(t *testing.T) {
	r := newPlainRepository(t, "")
	r.replace("cmd/widgets.go", "	case !ok:\n", "	case !ok || size > 0:\n")
	out := r.try(onlyCreation, exitInconclusive, "nothing was exercised", "not exercised: the operator did nothing for it", "case !ok || size > 0:")
	if strings.Contains(out, "nothing was found") {
		t.Errorf("want no verdict, got\n%s", out)
	}
	r.try(onlyCreation+" --min-coverage 0", exitOK, "nothing was exercised")
}

// Faults reach error handling, in whichever process they run, and Go's tool reads the profile.
func TestTryMeasuresCoverage(t *testing.T) {
	r := newPlainRepository(t, "")
	profile := filepath.Join(t.TempDir(), "cover.out")
	measure := func(flags string, code int, texts ...string) *coverage.Measurement {
		reports, err := finding.ReadReports([]byte(r.try("--scenario widget-created --format json "+flags, code, texts...)))
		if err != nil || reports[0].Exercised == nil {
			t.Fatalf("want coverage in the first report: %v", err)
		}
		return reports[0].Exercised
	}
	plain := measure("--budget 1 --min-coverage 99.5%", exitFailed, "expected at least 99.5% of the reconcile statements")
	faulty := measure("--budget 6 --jobs 2 --min-coverage 10 --coverprofile "+profile, exitOK)
	if plain.Covered == 0 || faulty.Covered <= plain.Covered || !faulty.Exercised() {
		t.Errorf("want more statements with faults, and an exercised kind, got %+v and %+v", plain, faulty)
	}
	cmd := exec.CommandContext(t.Context(), "go", "tool", "cover", "-func="+profile)
	cmd.Dir = r.dir
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "reconcile") {
		t.Errorf("go tool cover: %v\n%s", err, out)
	}
}

func TestTryChecksCoverageFlagsFirst(t *testing.T) {
	r := newRepository(t, "")
	for _, value := range []string{"101", "-1", "NaN", "most"} {
		r.try("--min-coverage="+value, exitBadInput, "expected a percentage from 0 to 100")
	}
	for _, path := range []string{r.dir, r.path("go.mod/cover.out")} {
		if out := expect(t, []string{"try", r.dir, "--coverprofile", path}, exitBadInput, "--coverprofile: "); out != "" {
			t.Errorf("want the error before any step, got\n%s", out)
		}
	}
}
