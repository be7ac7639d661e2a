package suitetest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// Open has a race, which each of the subtests shows at the same assertion.
const (
	shelfCode = `package store

import "sync"

type Shelf struct {
	mu    sync.Mutex
	empty int
}

func Open(size int) *Shelf {
	s := &Shelf{empty: 2}
	go s.fill()
	s.label()
	return s
}

func (s *Shelf) fill() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.empty--
}

func (s *Shelf) label() { s.fill() }

func (s *Shelf) IsFull() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.empty == 0
}
`
	shelfTests = `package store

import (
	"strconv"
	"testing"
	"time"
)

func TestShelf(t *testing.T) {
	for size := range 3 {
		t.Run(strconv.Itoa(size), func(t *testing.T) {
			s := Open(size)
			time.Sleep(10 * time.Millisecond)
			if !s.IsFull() {
				t.Fatal("the shelf has gaps")
			}
		})
	}
}
`
)

func shelfRepository(t *testing.T) gatedRepository {
	c := storeRepository(t)
	write(t, c.module(), map[string]string{
		"vmreplay.yaml":  "apiVersion: vmreplay/v1alpha1\nkind: Project\nsimulate: [./...]\n",
		"store/store.go": shelfCode, "store/store_test.go": shelfTests,
	})
	c.commit()
	return c
}

func TestASecondGoroutineOfOneFunctionIsANewRace(t *testing.T) {
	const inLastTest = "if size == 2 {\n\t\tgo s.label()\n\t\treturn s\n\t}\n\ts.label()\n"
	t.Run("beside a line that stays", func(t *testing.T) {
		c := shelfRepository(t)
		c.edit("store/store.go", "s.label()\n", inLastTest)
		c.gate(exitFailed, `^1\. "TestShelf/2" fails`, `it is new: on main \S+ its test does not have the goroutine of store/store.go:14`)
	})
	t.Run("beside an edited line", func(t *testing.T) {
		c := shelfRepository(t)
		c.edit("store/store.go", "go s.fill()", "go func() { s.fill() }()")
		c.gate(exitOK, `^done 0 new findings, 1 known`)
		c.edit("store/store.go", "s.label()\n", inLastTest)
		c.gate(exitFailed, `^1\. "TestShelf/2" fails`, `it is new: on main`)
	})
}

// Both goroutines have the same go statement, take the same lock, and fail the same assertion.
func TestANewCallerOfAHelperThatStartsAGoroutineIsANewRace(t *testing.T) {
	const stock, stockLater = "func (s *Shelf) stock() { s.fill() }", "func (s *Shelf) stock() { later(func() { s.fill() }) }"
	c := shelfRepository(t)
	c.edit("store/store.go", "go s.fill()", "s.stock()")
	c.edit("store/store.go", "func (s *Shelf) label()", "func later(work func()) { go work() }\n\n"+stockLater+"\n\nfunc (s *Shelf) label()")
	c.commit()
	c.edit("store/store.go", "label() { s.fill() }", "label() { later(func() { s.fill() }) }")
	c.gate(exitFailed, `^1\. "TestShelf/\d" fails`, `it is new: on main`)
	c.edit("store/store.go", stockLater, stock) // the old race goes, and the new one stays
	c.gate(exitFailed, `^1\. "TestShelf/\d" fails`, `it is new: on main`)
}

// moveTestToChecks moves the test of the shelf to a package that has a test already, and renames it.
func (c gatedRepository) moveTestToChecks() {
	write(c.t, c.module(), map[string]string{"checks/other_test.go": "package checks\n\nimport \"testing\"\n\nfunc TestOther(*testing.T) {}\n"})
	c.commit()
	c.git("mv", "op/store/store_test.go", "op/checks/shelf_test.go")
	c.edit("checks/shelf_test.go", "package store", "package checks\n\nimport \"example.com/op/store\"")
	c.edit("checks/shelf_test.go", "Open(", "store.Open(")
	c.edit("checks/shelf_test.go", "TestShelf", "TestFilling")
}

func TestAMovedTestKeepsItsOldRace(t *testing.T) {
	t.Run("with its package and its files", func(t *testing.T) {
		c := shelfRepository(t)
		c.git("mv", "op/store", "op/depot")
		c.git("mv", "op/depot/store.go", "op/depot/depot.go")
		c.git("mv", "op/depot/store_test.go", "op/depot/depot_test.go")
		c.gate(exitOK, `^done 0 new findings, 1 known`)
	})
	t.Run("to another package", func(t *testing.T) {
		c := shelfRepository(t)
		c.moveTestToChecks()
		c.gate(exitOK, `^done 0 new findings, 1 known`)
		c.edit("store/store.go", "\ts.label()\n", "\tgo s.label()\n")
		c.gate(exitFailed, `it is new: on main`)
	})
}

// settingsRepository has a test that waits for its shelf only if the file of its flag -settings says so.
func settingsRepository(t *testing.T) (c gatedRepository, settings string) {
	c = shelfRepository(t)
	c.edit("store/store_test.go", `"strconv"`, `"flag"; "os"; "strconv"`)
	c.edit("store/store_test.go", "func TestShelf", "var settings = flag.String(\"settings\", os.Getenv(\"SETTINGS\"), \"\")\n\nfunc TestShelf")
	c.edit("store/store_test.go", "if !s.IsFull() {", `for mode, _ := os.ReadFile(*settings); string(mode) == "wait" && !s.IsFull(); {
				time.Sleep(time.Millisecond)
			}
			if !s.IsFull() {`)
	return c, filepath.Join(c.module(), "config/mode")
}

func TestAPathIntoTheWorkingTreeNamesTheFileOfTheBase(t *testing.T) {
	c, settings := settingsRepository(t)
	write(t, c.module(), map[string]string{"config/mode": "wait"})
	c.commit()
	write(t, c.module(), map[string]string{"config/mode": "hurry"})
	vmreplayTest(t, c.module(), "--base=main", "./...", "-args", "-settings", settings).expect(exitFailed, `it\s+is\s+new`)
}

// findingID matches the ID in the line with which a search announces the comparison of a finding.
var findingID = regexp.MustCompile(`looking for (\w{8}) on`)

func TestAProofBuildsTheBaseAsTheGateDoes(t *testing.T) {
	c, settings := settingsRepository(t)
	write(t, c.module(), map[string]string{"config/mode": "hurry"})
	c.git("mv", "op/store", "op/depot")
	c.commit()
	c.git("mv", "op/depot", "op/store")
	found := regexp.MustCompile(`found (\w{8}),`)
	_, progress := vmreplayTest(t, c.module(), "--budget=20", "./...").with("SETTINGS="+settings).expect(exitFailed, found.String())
	write(t, c.module(), map[string]string{"config/mode": "wait"})
	id := found.FindStringSubmatch(progress)[1]
	vmreplay(t, c.module(), "diff", "HEAD", "--prove", id).with("SETTINGS="+settings).expect(exitOK, `the fix is proven`)
}

func TestATrailerAcceptsANewRaceForOneChange(t *testing.T) {
	c := shelfRepository(t)
	c.edit("store/store.go", "go s.fill()", "s.fill()")
	c.commit()
	c.git("switch", "--create", "change")
	c.edit("store/store.go", "\ts.label()\n", "\tgo s.label()\n")
	_, progress := vmreplayTest(t, c.module(), "--base=main", "./...").expect(exitFailed, findingID.String())
	c.git("commit", "--all", "--message=Label later", "--message=Vmreplay-Accept: "+findingID.FindStringSubmatch(progress)[1]+" labels may wait")
	_, progress = vmreplayTest(t, c.module(), "--base=main", "./...").expect(exitOK, `^done\s+0 new findings, 1 known`)
	if findingID.MatchString(progress) {
		t.Errorf("expected no question to the base about an accepted race, found\n%s", progress)
	}
}

// orderRepository has a controller that drops the error for the Secret of an order.
func orderRepository(t *testing.T) gatedRepository {
	c := packageRepository(t, "tickets", "testdata/tickets")
	c.edit("tickets/tickets.go", "\tif ticket.DeletionTimestamp", "\tif ticket.Name == \"order\" {\n"+dropsError+"\t\treturn ctrl.Result{}, nil\n\t}\n\tif ticket.DeletionTimestamp")
	c.edit("tickets/tickets.go", "func isTransient", `var roles = []string{"tls"}

func secretFor(role string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: role}}
}

func isTransient`)
	c.edit("tickets/tickets_test.go", "// A change may add a test here.", `func TestAnOrderGetsItsSecrets(t *testing.T) {
	g := NewWithT(t)
	g.Expect(api.Create(t.Context(), ticket("order"))).To(Succeed())
	for _, role := range roles {
		secret := secretFor(role)
		g.Eventually(func() error { return api.Get(t.Context(), client.ObjectKeyFromObject(secret), secret) }, "10s", "100ms").Should(Succeed())
	}
}`)
	c.commit()
	return c
}

const dropsError = "\t\t_ = r.Create(ctx, secretFor(\"tls\"))\n"

func (c gatedRepository) gateOrders(code int, patterns ...string) {
	c.t.Helper()
	vmreplayTest(c.t, c.module(), "--base=main", "-run=AnOrder", "./...").expect(code, patterns...)
}

func TestASecondLineThatDropsAnErrorIsANewRace(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: links an envtest suite three times, for a rule that a unit test has too")
	}
	c := orderRepository(t)
	c.edit("tickets/tickets.go", dropsError, strings.Replace(dropsError, "tls", "login", 1)+dropsError)
	c.edit("tickets/tickets.go", `{"tls"}`, `{"login", "tls"}`)
	c.gateOrders(exitFailed, `^done\s+1 new finding, 1 known`, `>.*secretFor\("login"\)`)
}

func TestAnEditedLineThatDropsAnErrorKeepsItsOldRace(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: links an envtest suite twice, for a rule that a unit test has too")
	}
	c := orderRepository(t)
	c.edit("tickets/tickets.go", dropsError, "\t\tr.createSecrets(ctx)\n")
	c.edit("tickets/tickets.go", "func isTransient", "func (r Reconciler) createSecrets(ctx context.Context) {\n\tsecret := secretFor(roles[0])\n\t_ = r.Create(ctx, secret)\n}\n\nfunc isTransient")
	c.gateOrders(exitOK, `^done\s+0 new findings, 1 known`)
}
