package build

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/build/cache"
)

// progress tells the user about a build.
type progress struct {
	// messages may be nil, and may be a packageMeter.
	messages io.Writer
	cache    *cache.BuildCache
	// announceAfter is how long a build may take before it is announced.
	announceAfter time.Duration
	// runsTests reports that the go command goes on after its build, so progress is shown only while its tools work.
	runsTests bool
}

func newProgress(messages io.Writer, stored *cache.BuildCache) progress {
	return progress{messages: messages, cache: stored, announceAfter: 2 * time.Second}
}

// warned holds the warnings of this process. A command has several builders, such as one for each revision.
var warned sync.Map

func (p progress) warnOnce(text string) {
	if p.messages == nil {
		return
	}
	_, isRepeated := warned.LoadOrStore(text, true)
	if !isRepeated {
		fmt.Fprintln(p.messages, "warning:", text)
	}
}

// announceBuild reports a build that takes longer than announceAfter, with the duration of the previous build of the same
// source. The caller calls done at the end. It saves the duration only if built is true, because a failed build ends early.
func (p progress) announceBuild(source, variant string) (done func(built bool)) {
	begin := time.Now()
	cancel := p.announceIfSlow(source + variant + p.durationHint(source))
	return func(built bool) {
		wasQuick := cancel()
		if wasQuick || !built {
			return
		}
		took := time.Since(begin).Round(time.Second).String()
		_ = os.WriteFile(p.durationFile(source), []byte(took), 0o644) // on failure, the next announcement lacks the duration
	}
}

// announceIfSlow reports a build after announceAfter. cancel returns true if nothing was reported.
func (p progress) announceIfSlow(source string) (cancel func() bool) {
	if p.messages == nil {
		return func() bool { return true }
	}
	timer := time.AfterFunc(p.announceAfter, func() { fmt.Fprintln(p.messages, "building", source) })
	return timer.Stop
}

func (p progress) durationHint(source string) string {
	took, err := os.ReadFile(p.durationFile(source))
	if err != nil {
		return ": the first build takes several minutes"
	}
	return ": the last build took " + string(took)
}

func (p progress) durationFile(source string) string {
	return p.cache.Path(fmt.Sprintf("%x.took", sha256.Sum256([]byte(source))))
}
