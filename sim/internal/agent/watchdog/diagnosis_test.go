package watchdog

import (
	"strings"
	"testing"
)

// The diagnosis of a manager that hangs in its metrics server says how to disable the server.
func TestMetricsServerHangs(t *testing.T) {
	const at = "goroutine 52 [IO wait, synctest bubble 3]:\ninternal/poll.runtime_pollWait(0x1)\n\t/go/src/runtime/netpoll.go:351\n" +
		"sigs.k8s.io/controller-runtime/pkg/%.(*defaultServer).Start(0x1)\n\t/mod/server.go:267 +0xa8d"
	for of, hint := range map[string]bool{"metrics/server": true, "webhook": false} {
		b, _ := blockerOf(strings.Replace(at, "%", of, 1))
		if why := b.describe(false); b.kind != blockedOnIO || strings.Contains(why, `BindAddress: "0"`) != hint {
			t.Errorf("%s: want a hint: %v, found %q", of, hint, why)
		}
	}
}

func TestTheHolderOfTheTurnIsBlamed(t *testing.T) {
	const (
		queued = "goroutine 7 [runnable, synctest bubble 3, waiting for its turn]:\nshop.yields()\n\t/shop.go:1"
		holder = "goroutine 8 [runnable, synctest bubble 3]:\nshop.spins()\n\t/shop.go:2"
	)
	for want, stacks := range map[string][]string{"shop.spins": {queued, holder}, "shop.yields": {queued}} {
		if got := Diagnose(stacks); !strings.HasPrefix(got, want+" runs and never blocks\n") {
			t.Errorf("want only %s to be blamed, got\n%s", want, got)
		}
	}
}
