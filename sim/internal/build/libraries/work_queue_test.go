package libraries

import (
	"go/parser"
	"go/token"
	"os"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestTheQueueEditsFitEachFormOfTheConstructors(t *testing.T) {
	const old = "package workqueue\n\nfunc NewRateLimitingQueue(l RateLimiter) {}\n\nfunc NewNamedRateLimitingQueue(l RateLimiter, name string) {}\n"
	const delaying = old + "\nfunc NewRateLimitingQueueWithDelayingInterface(d DelayingInterface, l RateLimiter) {}\n"
	const configured = delaying + "\nfunc NewRateLimitingQueueWithConfig(l RateLimiter) {}\n"
	const typed = configured + "\nfunc NewTypedRateLimitingQueueWithConfig[T comparable](l TypedRateLimiter[T]) {}\n"
	for text, want := range map[string][]string{
		old: {"NewRateLimitingQueue", "NewNamedRateLimitingQueue"}, configured: {"NewRateLimitingQueueWithConfig"}, typed: {"NewTypedRateLimitingQueueWithConfig"},
		delaying: {"NewRateLimitingQueue", "NewNamedRateLimitingQueue", "NewRateLimitingQueueWithDelayingInterface"},
	} {
		edited, added := patchQueues(t, text)
		if _, err := parser.ParseFile(token.NewFileSet(), "", added, 0); err != nil || strings.Count(edited, "Untraced") != len(want) {
			t.Errorf("expected that only %s are renamed, found the error %v and:\n%s", want, err, edited)
		}
		for _, name := range want {
			if !strings.Contains(edited, "func "+name+"Untraced") || !strings.Contains(added, "func "+name) {
				t.Errorf("expected a wrapper in the place of %s, found:\n%s\n%s", name, edited, added)
			}
		}
	}
	if edited, added := patchQueues(t, "package workqueue\n"); edited+added != "" {
		t.Errorf("expected no edit of an unknown version, found %q and %q", edited, added)
	}
}

// patchQueues returns the edited and the added file, which are empty if the patch does not match.
func patchQueues(t *testing.T, text string) (edited, added string) {
	const file = "util/workqueue/rate_limiting_queue.go"
	patcher := patch.NewPatcher(testfiles.New(t, map[string]string{file: text}), os.ReadFile)
	if err := patcher.Apply(workQueue); err != nil {
		t.Log(err)
	}
	files := patcher.Files()
	return string(files[file]), string(files["util/workqueue/vmreplay_rate_limiting_queue.go"])
}
