package report

import "testing"

func TestPartingNamesThePassingRunInTheProductsWords(t *testing.T) {
	for _, c := range []struct{ product, variant, want string }{
		{"", "wake", "The variant wake"},
		{"Portmover", "all", "The patch set all"},
		{"Portmover", Unpatched, "Portmover without patches"},
	} {
		r := Result{Product: c.product, Parting: &Parting{Variant: c.variant, Text: "it deleted\nPod a", Passing: "does not"}}
		if want := "it deleted Pod a. " + c.want + " does not, and passes."; r.PartingText() != want {
			t.Errorf("want %q, found %q", want, r.PartingText())
		}
	}
}
