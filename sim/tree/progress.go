package tree

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"time"
)

// announceBuild reports a build that takes longer than announceAfter, with the duration of the
// previous one. what names the source and which the variant. Call done at the end. It saves the
// duration only if built is true, because a failed build ends early.
func (c *cache) announceBuild(what, which string) (done func(built bool)) {
	begin, cancel := time.Now(), c.announceIfSlow(what+which+c.durationHint(what))
	return func(built bool) {
		if cancel() || !built {
			return
		}
		took := time.Since(begin).Round(time.Second).String()
		_ = os.WriteFile(c.durationFile(what), []byte(took), 0o644) // on failure, the next announcement lacks the duration
	}
}

// announceIfSlow reports a build after announceAfter. cancel returns true if nothing was reported.
func (c *cache) announceIfSlow(what string) (cancel func() bool) {
	if c.progress == nil {
		return func() bool { return true }
	}
	return time.AfterFunc(c.announceAfter, func() { _, _ = io.WriteString(c.progress, "building "+what+"\n") }).Stop
}

func (c *cache) durationHint(what string) string {
	took, err := os.ReadFile(c.durationFile(what))
	if err != nil {
		return ": the first build takes several minutes"
	}
	return ": the last build took " + string(took)
}

func (c *cache) durationFile(what string) string {
	return c.buildFile(fmt.Sprintf("%x.took", sha256.Sum256([]byte(what))))
}
