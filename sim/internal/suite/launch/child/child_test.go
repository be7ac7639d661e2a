package child

import "testing"

func TestGOFLAGSCanBeReadIfItAsksForJSON(t *testing.T) {
	const want = "-json '-coverprofile=my cover.out'"
	t.Setenv("GOFLAGS", want)
	if got := GoEnv(t.Context(), "GOFLAGS"); got != want {
		t.Errorf("expected %q, found %q", want, got)
	}
}
