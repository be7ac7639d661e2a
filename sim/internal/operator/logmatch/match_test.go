package logmatch

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

const ordersCode = `package shop

type Phase string

const (
	Packing  Phase = "Packing"
	Shipping Phase = "Shipping"
	msgNoTill      = "the till is not open yet"
)

var errEmpty = errors.New("basket is empty")

func (r *Orders) Reconcile() error {
	log.Info(fmt.Sprintf("Reconcile(); step = %s", step))
	klog.Infof("order %s is in phase %s, courier is unknown", key, phase)
	klog.Warningf("parcel %s/%s dispatch skipped, from depot: %s, to depot: %s (order UID: %s)", a, b, c, d, e)
	log.V(1).Info(msgNoTill, "name", name)
	log.Error(err, "cannot update the invoice")
	klog.Info("refund for ", name, " was sent")
	klog.Infof("deleting %s", name)
	r.wait("waiting for the warehouse")
	return fmt.Errorf("failed to sync order %s: %w", name, r.pay())
}

func (r *Orders) pay() error {
	msg := "charging card " + card + " twice"
	log.Info(msg)
	log.Info("Creating labels")
	log.Info("Creating labels failed")
	klog.Infof("got receipt %s", id)
	klog.Infof("got receipt %s from the archive", id)
	if a {
		return errors.Wrapf(err, "unable to reserve stock of %q", item)
	}
	return fmt.Errorf("failed to %s: %v", verb, err)
}

func (r *Orders) wait(reason string) { log.Info(reason) }
`

func testIndex(t testing.TB) *Index {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod":             "module example.com/m/v2\n",
		"shop/orders.go":     ordersCode,
		"shop/other.go":      "package shop\nfunc other() { log.Info(\"Creating labels\") }\nfunc broken( {",
		"shop/order_test.go": "package shop\nfunc f() { log.Info(\"only in a test\") }",
	} {
		os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755)
		os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644)
	}
	x, err := NewIndex(dir)
	if err != nil {
		t.Fatal(err)
	}
	return x
}

func patternOf(x *Index, text string) *Pattern {
	l, _ := bugreport.ParseLine(text)
	return new(x.Match(l))
}

const modified = `Operation cannot be fulfilled on services "a": the object has been modified; please apply your changes to the latest version and try again`

func TestMatch(t *testing.T) {
	x := testIndex(t)
	for _, c := range []struct {
		line, sites string
		same, other []string
	}{
		{"INFO   step = paid", "14", []string{`Reconcile(); step = paid controller="order"`}, []string{"step = paid"}},
		{"I orders.go:99] order <ns>/<name> is in phase Packing, courier is unknown", "15",
			[]string{"order default/a is in phase Packing, courier is unknown"},
			[]string{"order default/a is in phase Shipping, courier is unknown", "order default/a is in phase Packing, courier is late"}},
		{"W0102 10:00:00.1 7 orders.go:3] parcel xxx/xxx dispatch skipped, from depot: north, to depot:  (order UID: ...)", "16",
			[]string{"parcel a/b dispatch skipped, from depot: , to depot: d-1 (order UID: 12-34)"}, []string{"parcel a/b dispatch done"}},
		{"WARN parcel a/b dispatch skipped, from dep", "16", nil, nil},
		{"...atch skipped, from depot: a, to depot: b (order UID: 1)", "16", nil, nil},
		{"WARN parcel a/b dispatch ... (order UID: 1)", "16", nil, nil},
		{`{"level":"debug","msg":"the till is not open yet","name":"a"}`, "17v", []string{`"the till is not open yet" name="b"`}, nil},
		{`time=2026-01-02T10:00:00Z level=ERROR msg="cannot update the invoice" err="services \"b\" not found"`, "18",
			[]string{`cannot update the invoice: Service "a" not found`, `"cannot update the invoice" err="services \"c\" not found"`},
			[]string{"cannot update the invoice: " + modified, `cannot update the invoice: secrets "a" not found`, `cannot update the invoice: boom why="not found"`}},
		{`ERROR cannot update the invoice: Put "https://10.0.0.1/x": context deadline exceeded`, "18",
			[]string{"cannot update the invoice: Internal error occurred: injected"}, []string{"cannot update the invoice: " + modified}},
		{`pod.apps "a-1" not found`, "",
			[]string{`pods "b" not found`, `failed to get b, pod.apps "b" not found`, `the old copy of "b" not found`},
			[]string{`gear.example.com "b" not found`, `failed to get b, secret "b" not found`, `failed to get the gear gear.example.com "b" not found`}},
		{"INFO refund for anna was sent", "19", []string{"2000/01/01 00:00:01 refund for bob was sent"}, nil},
		{"INFO deleting the old replica sets", "", nil, []string{"deleting a-1"}},
		{"INFO deleting a-2", "20", []string{"deleting b"}, []string{"deleting the old replica sets"}},
		{"INFO waiting for the warehouse", "21", nil, nil},
		{"2026-01-02T10:00:00Z\tERROR\tReconciler error\t" + `{"name": "a", "error": "failed to sync order a: unable to reserve stock of \"tea\": basket is empty"}`, "22e 33e 11e",
			[]string{`Reconciler error: failed to sync order b: unable to reserve stock of "jam": basket is empty controller="order"`},
			[]string{"Reconciler error: failed to sync order b: basket is empty", `failed to sync order b: unable to reserve stock of "jam": basket is empty`}},
		{"INFO basket is empty", "11e", []string{"basket is empty"}, []string{"Reconciler error: basket is empty"}},
		{"INFO charging card 1234 twice", "27", nil, nil},
		{"INFO Creating labels", "28 2", []string{"controllers.Order: Creating labels a=1"}, []string{"Creating labels failed"}},
		{"I other.go:70] Creating labels", "2", nil, nil},
		{"INFO got receipt r-1", "30", []string{"got receipt r-2"}, []string{"got receipt r-2 from the archive"}},
		{"ERROR failed to open the door: locked", "", []string{"failed to open the door: locked"}, []string{"failed to close the door: locked"}},
		{"INFO only in a test", "", nil, nil},
		{"ERROR Reconciler error: " + modified, "", []string{"Reconciler error: " + strings.Replace(modified, `"a"`, `"b"`, 1)},
			[]string{"Reconciler error: " + strings.Replace(modified, "services", "secrets", 1), `Reconciler error: services "a" already exists`}},
		{"INFO options are set key=prod/db source=node-7", "", []string{"options are set source=n1 target=n2"}, []string{"options are reset", "options are set twice"}},
		{"INFO pod web is gone from 10.0.0.1:80", "", []string{"pod a-1 is gone from n1"}, []string{"pod web is back from n1"}},
		{"panic: runtime error: index out of range [3] with length 2", "",
			[]string{"panic: runtime error: index out of range [0] with length 0", "Reconciler error: panic: runtime error: index out of range [1] with length 1 [recovered] a=1"},
			[]string{"panic: runtime error: invalid memory address or nil pointer dereference", "index out of range [0] with length 0"}},
	} {
		w := patternOf(x, c.line)
		var sites []string
		for _, s := range w.Sites {
			sites = append(sites, fmt.Sprint(s.Line, map[bool]string{true: "e"}[s.Error], map[bool]string{true: "v"}[s.Verbose]))
		}
		if got := strings.Join(sites, " "); got != c.sites || w.Library() {
			t.Errorf("%s: sites %q, library %v; want %q", c.line, got, w.Library(), c.sites)
		}
		for _, line := range c.same {
			if !w.Matches(line) {
				t.Errorf("%s: does not match %s", c.line, line)
			}
		}
		for _, line := range c.other {
			if w.Matches(line) {
				t.Errorf("%s: matches %s", c.line, line)
			}
		}
	}
}

func TestLibraryAndAPIError(t *testing.T) {
	x, _ := NewIndex()
	if !patternOf(x, `{"level":"info","msg":"Starting workers","worker count":1}`).Library() {
		t.Error("Starting workers is not a line of a library")
	}
	for text, want := range map[string]APIError{
		modified:                 Conflict,
		`pods "a" not found`:     NotFound,
		"PUT /api/v1: Forbidden": Forbidden,
		`pods "a" is forbidden: exceeded quota: small`: ServerError,
		"slow timeout=3s": "",
	} {
		if got := patternOf(x, "ERROR Reconciler error: "+text).APIError(); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestPanicSite(t *testing.T) {
	w := testIndex(t).Match(bugreport.LogLine{Panic: &bugreport.Panic{
		Value:     "boom",
		Functions: []string{"example.org/lib/shop.(*Orders).wait", "example.com/m/v2/shop.(*Orders).pay.func1", "example.com/m/v2/shop.(*Orders).Reconcile"},
		Lines:     []int{1, 29, 22},
	}})
	if len(w.Sites) != 1 || w.Sites[0].Function != "(*Orders).pay" || w.Sites[0].Line != 29 {
		t.Errorf("got %+v, want line 29 in pay", w.Sites)
	}
	for function, want := range map[string]bool{"pay": true, "wait": false} {
		line := `{"msg":"Observed a panic","panic":"boom","stacktrace":"goroutine 1 [running]:\nexample.com/m/v2/shop.(*Orders).` + function + `(0x1)\n"}`
		if w.Matches(line) != want {
			t.Errorf("a panic in %s: got %v", function, !want)
		}
	}
}

func BenchmarkMatches(b *testing.B) {
	w := patternOf(testIndex(b), "ERROR cannot update the invoice: "+modified)
	for name, line := range map[string]string{"other": `Creating labels controller="order"`, "same": "cannot update the invoice: " + modified} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				w.Matches(line)
			}
		})
	}
}

func FuzzMatch(f *testing.F) {
	x := testIndex(f)
	f.Add("WARN parcel a/b dispatch ... (order UID: 1)", "ERROR Reconciler error: "+modified)
	f.Add("... got receipt <id> from", "panic: boom")
	f.Fuzz(func(t *testing.T, reported, run string) {
		w := patternOf(x, reported)
		if again := patternOf(x, reported); w.Matches(run) != again.Matches(run) || fmt.Sprint(w.Sites) != fmt.Sprint(again.Sites) {
			t.Errorf("two matches of %q differ", reported)
		}
	})
}
