package suitetest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	probesPackage = "./testdata/probes"
	probesBudget  = "--budget=24"
)

// lineOfMistake returns the line of the probes' fixture that ends with the name of a mistake.
func lineOfMistake(t *testing.T, file, mistake string) string {
	lines := strings.Split(contentOf(t, filepath.Join(suiteFixture, probesPackage, file)), "\n")
	i := slices.IndexFunc(lines, func(line string) bool { return strings.HasSuffix(line, "// "+mistake) })
	return fmt.Sprintf(`testdata/probes/%s:%d\b`, file, i+1)
}

// saveProbes writes the findings of a search that prints JSON, which is quicker than a replay of each with --save.
func saveProbes(t *testing.T, dir string, search testRun, patterns ...string) {
	out, _ := search.expect(exitOK, patterns...)
	for _, f := range reportIn(t, out).Findings {
		write(t, dir, map[string]string{filepath.Join(probesPackage, "testdata/vmreplay", f.ID+".yaml"): f.Race.YAML})
	}
}

func TestProbesRunOnlyOnRequest(t *testing.T) {
	text, _ := prebuilt(t, suiteFixture, probesPackage, "--budget=6", "-test.run=TestTenants", "-ginkgo.focus=gets an address$").expect(exitOK)
	if strings.Contains(text, "probe") {
		t.Errorf("want no probe, got\n%s", text)
	}
}

func TestProbesFindEachPlantedMistakeAsAdvice(t *testing.T) {
	text, _ := vmreplayTest(t, suiteFixture, "--probes", probesBudget, probesPackage).expect(exitOK,
		`a deleted Service does not come back`, lineOfMistake(t, "tenants.go", "child"),
		`nothing wakes the controller when a ConfigMap is changed`, lineOfMistake(t, "tenants.go", "wake"),
		`nothing wakes the controller when a Secret is changed`, lineOfMistake(t, "mirror.go", "queue"),
		`the deletion of a ServiceAccount never finishes once its Secret is gone`, lineOfMistake(t, "tenants.go", "stuck"),
		`a recreated ServiceAccount changes a ConfigMap of its predecessor`, lineOfMistake(t, "tenants.go", "namesake"),
		`the controller panics after a LimitRange is deleted`, lineOfMistake(t, "tenants.go", "panic"),
		`6 as advice`)
	expectReleasedIDs(t, "probes", text)
	again, _ := vmreplayTest(t, suiteFixture, "--probes", probesBudget, "--jobs=1", probesPackage).expect(exitOK)
	if again != text {
		t.Errorf("two searches differ:\n%s%s", text, again)
	}
}

func TestProbesAreSilentAboutCorrectControllers(t *testing.T) {
	text, _ := vmreplayTest(t, suiteFixture, "--probes", probesBudget, "--verbose", probesPackage).with("FIXED=all").expect(exitOK, `^probed +\S+ ran [1-9]\d* of \d+ probes`)
	if strings.Contains(text, "advice") {
		t.Errorf("want no advice, got\n%s", text)
	}
}

func TestTheFindingOfAProbeIsSavedOrSilenced(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(suiteFixture)); err != nil {
		t.Fatal(err)
	}
	search := func(args ...string) testRun {
		return vmreplayTest(t, dir, append(args, "--probes", "--budget=6", probesPackage, "-run=TestTenants", "-ginkgo.focus=gets an address$")...)
	}
	text, _ := search("--save").expect(exitOK, `1 as advice`)
	if _, err := os.Stat(filepath.Join(dir, probesPackage, "testdata")); err == nil {
		t.Errorf("want a search to save no probe, got\n%s", text)
	}
	id := regexp.MustCompile(`--replay (\w+)`).FindStringSubmatch(text)[1]
	vmreplay(t, dir, "show", id).expect(exitFailed, `Service shop-own is deleted`, `probe: unwatched child`,
		`is that intended\? +found by a probe`, `Replay +vmreplay test --replay `+id)

	search("--baseline=known.yaml", "--update-baseline").expect(exitOK)
	text, _ = search("--baseline=known.yaml").expect(exitOK, `1 known`)
	if strings.Contains(text, "as advice") {
		t.Errorf("want the baseline to silence the advice, got\n%s", text)
	}

	vmreplayTest(t, dir, "--replay", id, "--save").expect(exitFailed, `a deleted Service does not come back`)
	vmreplayTest(t, dir, probesPackage).expect(exitFailed, `a deleted Service does not come back`, `1 finding failed again`)
	vmreplayTest(t, dir, probesPackage).with("FIXED=child").expect(exitOK, id+` no longer fails`)
}

func TestASavedProbeFollowsItsObjectWhenTheTestCreatesAnotherFirst(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(suiteFixture)); err != nil {
		t.Fatal(err)
	}
	saveProbes(t, dir, vmreplayTest(t, dir, "--probes", "--budget=6", "--format=json", probesPackage, "-run=TestTenants", "-ginkgo.focus=gets an address$"))

	path := filepath.Join(dir, probesPackage, "tenants_test.go")
	const spec = `It("gets an address", func() {`
	edited := strings.Replace(contentOf(t, path), spec, spec+"\nExpect(k8s.Create(ctx, &corev1.Service{ObjectMeta: name, Spec: corev1.ServiceSpec{ClusterIP: corev1.ClusterIPNone}})).To(Succeed())", 1)
	if err := os.WriteFile(path, []byte(edited), 0o600); err != nil {
		t.Fatal(err)
	}
	vmreplayTest(t, dir, probesPackage).expect(exitFailed, `a deleted Service does not come back`, `Service shop-own is deleted`, `the same mistake shows with another Service`)
	vmreplayTest(t, dir, probesPackage).with("FIXED=child").expect(exitOK, `no longer fails`)
}

func TestASavedProbeRejectsAWrongFix(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(suiteFixture)); err != nil {
		t.Fatal(err)
	}
	const wrongFixes = `
	if os.Getenv("WRONG") == "list" {
		all := &corev1.SecretList{}
		if err := t.List(ctx, all, client.InNamespace(tenant.Namespace)); err != nil || len(all.Items) == 0 {
			return ctrl.Result{}, os.ErrNotExist
		}
	}`
	const wrongExits = `
	if os.Getenv("WRONG") == "exit" && len(all.Items) == 0 && !isNew {
		log.Fatal("no plan")
	}
	if os.Getenv("WRONG") == "crash" && !isNew {
		go func() { _ = all.Items[0] }()
	}
	if os.Getenv("WRONG") == "loop" && len(all.Items) == 0 && !isNew {
		for {
		}
	}
	if os.Getenv("WRONG") == "spin" && len(all.Items) == 0 && !isNew {
		for lock := new(sync.Mutex); ; lock.Unlock() {
			lock.Lock()
		}
	}`
	const backup = "backup(ctx context.Context, tenant *corev1.ServiceAccount) (ctrl.Result, error) {"
	const plan = `isNew := tenant.Annotations["result"] == ""`
	source := filepath.Join(probesPackage, "tenants.go")
	edit := strings.NewReplacer(backup, backup+wrongFixes, plan, plan+wrongExits, `"errors"`, `"errors"; "log"; "os"; "sync"`)
	write(t, dir, map[string]string{source: edit.Replace(contentOf(t, filepath.Join(dir, source)))})
	write(t, dir, map[string]string{filepath.Join(probesPackage, "date_test.go"): `package probes
import ("os"; "time"; . "github.com/onsi/ginkgo/v2")
var _ = BeforeEach(func() { if os.Getenv("WRONG") == "date" && time.Now().Month() < time.June { Fail("not yet valid") } })`})
	search := prebuilt(t, dir, probesPackage, "--probes", probesBudget, "--format=json", "-test.run=TestTenants").with("FIXED=child,wake,namesake")
	saveProbes(t, dir, search, `LimitRange is deleted`, `never finishes`)

	replay := func(wrong string, flags ...string) testRun {
		return prebuilt(t, dir, probesPackage, append(flags, "--strict", "-test.run=TestTenants")...).with("FIXED=all", "WRONG="+wrong)
	}
	replay("").expect(exitOK, `no longer fails`)
	replay("list").expect(exitFailed, `still has the finalizer`, `^vmreplay: failed: 1 saved finding`)
	replay("exit").expect(exitFailed, `the process ends during the probe`)
	replay("crash").expect(exitFailed, `index out of range`)
	for _, endless := range []string{"loop", "spin"} {
		replay(endless, "--stuck=2s").expect(exitInconclusive, `has no verdict:\s+no\s+progress`, `^vmreplay: no verdict`)
	}
	replay("date", "--date=2026-07-01").expect(exitFailed, `fails\s+at\s+the\s+saved\s+date\s+2026-05-01`)
}
