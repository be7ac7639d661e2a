package gocmd

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestAProxyThatNeverAnswers(t *testing.T) {
	buildtest.UseProxy(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	var progress strings.Builder
	tool := open(t, Options{Dir: testfiles.New(t, map[string]string{"go.mod": listedMod}), Progress: &progress})
	tool.stallTimeout = 200 * time.Millisecond
	_, err := tool.Run("list", "-m", "lib.example@v1.0.0")
	if err == nil || !strings.Contains(err.Error(), "no progress for 200ms: check the network") || !strings.HasPrefix(progress.String(), "downloading ") {
		t.Errorf("expected an announced download that stalls, found %q and the error %v", &progress, err)
	}
}

// A slow download continues for as long as the module cache grows.
func TestWaitForStall(t *testing.T) {
	sizes := []int64{0, 1, 2, 3, 3}
	ticks := make(chan time.Time, len(sizes))
	for range sizes {
		ticks <- time.Time{}
	}
	calls := 0
	size := func() int64 { calls++; return sizes[calls-1] }
	if !waitForStall(t.Context(), ticks, size) || calls != len(sizes) {
		t.Errorf("want a stall after %d measurements, got %d measurements", len(sizes), calls)
	}
	finished, cancel := context.WithCancel(t.Context())
	cancel()
	if waitForStall(finished, nil, func() int64 { return 0 }) {
		t.Error("a finished download counts as stalled")
	}
}
