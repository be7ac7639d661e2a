package testlog

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

var pastedModule = fstest.MapFS{
	"go.mod": {Data: []byte("module example.com/m")},
	"shop/a_test.go": {Data: []byte(`package shop
func TestEmptyCart(t *testing.T) {
	t.Log("the cart is being emptied")
	t.Fatalf("the cart still has %d items", n)
}
func TestPay(t *testing.T) {
	g.Eventually(func() bool {
		return isPaid()
	}).Should(BeTrue())
	g.Expect(bill).To(BeNil())
}`)},
}

func pastedCheckout(t *testing.T) *Modules {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, pastedModule); err != nil {
		t.Fatal(err)
	}
	return openCheckout(t, dir)
}

func failureIn(t *testing.T, checkout *Modules, report string) *LoggedFailure {
	t.Helper()
	log := read(t, report)
	log.Complete(checkout)
	if len(log.Failures) != 1 {
		t.Fatalf("%q: want one failure, got %+v", report, log.Failures)
	}
	return log.Failures[0]
}

func fenced(text string) string { return "\n```\n" + text + "\n```\n" }

const (
	isFalse = "Expected\n    <bool>: false\nto be true"
	// issueForm has the shape of an issue that was filed with a template.
	issueForm = `# Fails to delete the cart in TestEmptyCart/two_items

### Which tests are flaking?

example.com/m/shop: TestEmptyCart/two_items

### Reason for failure

while cleaning up at the end of the test, it fails to delete the cart

        Expected success, but got an error:
            <errors.aggregate | len:1, cap:1>:
            key default/cart-x7kqz9 at cart.go:31 is not being removed from the client's cache after 4.5s: timed out waiting for the condition
            [
                <*errors.withStack | 0xc002552648>{

### Anything else?

It began on Monday.`
)

func TestWhatCountsAsAPastedMessage(t *testing.T) {
	checkout := pastedCheckout(t)
	const pasted, guessed, none = "and a pasted message at stdin:", "what may be its message at stdin:", "only a test's name"
	for report, want := range map[string]string{
		issueForm:                   pasted + "11",
		"TestEmptyCart\n" + isFalse: pasted + "2",
		"My TestPay is red.\nIt prints:\n" + isFalse:                      pasted + "3",
		"TestEmptyCart is red" + fenced(isFalse):                          pasted + "3",
		"TestEmptyCart\nthe cart still has 3 items":                       pasted + "2",
		"TestEmptyCart says that the cart still has 3 items, on Mondays.": pasted + "1",
		"# TestEmptyCart" + fenced("context deadline exceeded"):           guessed + "3",
		"TestEmptyCart\n\n\tcontext deadline exceeded":                    guessed + "3",
		"TestEmptyCart fails with `connection reset by peer`.":            guessed + "1",

		"TestEmptyCart\nIt often times out while it waits for the cart.":  none,
		"TestEmptyCart\nIt fails while the cart is being emptied.":        none,
		"TestEmptyCart\n- it fails on Mondays\n    and also on Tuesdays.": none,
		"# TestEmptyCart" + fenced("go test -run TestEmptyCart -count 9"): none,
		"TestEmptyCart fails in `cart.Empty`.":                            none,

		fenced("--- FAIL: TestEmptyCart (0.1s)") + fenced(isFalse):              pasted + "7",
		fenced("--- FAIL: TestEmptyCart (0.1s)\n\nmake: the target has failed"): "the output of a failed test",
		"TestEmptyCart misses this:" + fenced("cannot find the cart"):           "operator",
	} {
		if got := readingOf(t, checkout, "-", report); !strings.Contains(got, want) {
			t.Errorf("%q:\n got %s\nwant %s", report, got, want)
		}
	}
}

func TestWhichFailureHasThePastedMessage(t *testing.T) {
	checkout := pastedCheckout(t)
	const timedOut, failed = "Timed out after 10.001s.\n", "Expected success, but got an error:\n"
	const reworded = failed + "<errors.aggregate | len:2, cap:2>:\nObject default/cart-bcdfgh at cart.go:44 is not being removed from the " +
		"client's cache after 900µs:\nmetadata:\n  name: cart\n: timed out waiting for the condition\n[<*errors.withStack | 0xc000aaaaaa>{"
	statusError := func(text string) string {
		return failed + "    <*errors.StatusError | 0xc000aaaaaa>:\n    " + text + "\n    {\n        ErrStatus: {TypeMeta: {Kind, APIVersion}, " +
			"ListMeta: {SelfLink, ResourceVersion, Continue, RemainingItemCount: nil}, Status: Failure, Message, Reason, Details: {Name, Group, Kind}}"
	}
	for _, c := range []struct {
		report, message   string
		has, showsTimeout bool
	}{
		{issueForm, reworded, true, true},
		{"TestPay\n" + statusError(`carts "a-x7kqz" not found`), statusError(`carts "a-bcdfg" not found`), true, true},
		{"TestPay\n" + statusError(`carts "a-x7kqz" not found`), statusError(`carts "a-bcdfg" already exists`), false, false},
		{issueForm, failed + `<*errors.StatusError | 0xc000aaaaaa>: carts "cart-bcdfgh" not found`, false, false},
		{issueForm, "it fails to delete the cart", false, false},
		{"TestPay\n" + timedOut + isFalse, "Timed out after 1.000s.\n" + isFalse, true, true},
		{"TestPay\n" + timedOut + isFalse, isFalse, false, false},
		{"TestPay\n" + isFalse, timedOut + isFalse, true, false},
		{"TestPay\n" + isFalse, "Expected\n    <bool>: true\nto be false", false, false},
		{"TestEmptyCart says that the cart still has 3 items.", "the cart still has 12 items", true, true},
		{"# TestPay" + fenced("context deadline exceeded"), failed + `Get "https://127.0.0.1:4021": context deadline exceeded`, true, true},
		{"# TestPay" + fenced("starting the shop\nopening the till\nthe bill is open"), "the bill is open", true, true},
		{"# TestPay" + fenced("make unit tests"), "the bill is open", false, false},
	} {
		text := failureIn(t, checkout, c.report).Loose
		if text.Has(c.message) != c.has || text.ShowsTimeout(c.message) != c.showsTimeout {
			t.Errorf("%q and %q: got %v and %v", c.report, c.message, text.Has(c.message), text.ShowsTimeout(c.message))
		}
	}
}

func TestWhichLogShowsATimeout(t *testing.T) {
	checkout := pastedCheckout(t)
	assertion := func(message string) *Assertion {
		found, err := checkout.Find(failureIn(t, checkout, "--- FAIL: TestPay (1.00s)\n    a_test.go:"+message), "")
		if err != nil {
			t.Fatal(err)
		}
		return found[0].Assertions()[0]
	}
	const observed = "Timed out after 1.000s.\nthe bill is open"
	for message, want := range map[string]bool{
		"9: Timed out after 5.2s. the bill is open": true,
		"9: the bill is open":                       false,
		"9: Timed out after 5.2s. the till is shut": false,
		"9:":  true,
		"10:": false,
	} {
		if got := assertion(message).ShowsTimeout(observed); got != want {
			t.Errorf("%q: got %v", message, got)
		}
	}
	for line, want := range map[int]bool{7: true, 8: true, 10: false} {
		if got := assertion("9:").IsAmong([]LogPlace{{"shop/a_test.go", line}}); got != want {
			t.Errorf("a request at line %d: got %v", line, got)
		}
	}
}
