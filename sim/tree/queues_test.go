package tree

import (
	"go/parser"
	"go/token"
	"path"
	"strings"
	"testing"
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
		files := workQueueEdit.filesFor(text)
		edited, added := files[workQueueEdit.file], files["util/workqueue/vmreplay_"+path.Base(workQueueEdit.file)]
		if _, err := parser.ParseFile(token.NewFileSet(), "", added, 0); err != nil || strings.Count(edited, "Untraced") != len(want) {
			t.Errorf("expected that only %s are renamed, found the error %v and:\n%s", want, err, edited)
		}
		for _, name := range want {
			if !strings.Contains(edited, "func "+name+"Untraced") || !strings.Contains(added, "func "+name) {
				t.Errorf("expected a wrapper in the place of %s, found:\n%s\n%s", name, edited, added)
			}
		}
	}
	if files := workQueueEdit.filesFor("package workqueue\n"); files != nil {
		t.Errorf("expected no edit of an unknown version, found %v", files)
	}
}
