package oracle

import (
	"fmt"
	"regexp"

	"github.com/vmreplay/vmreplay/sim/internal/state"
)

// These match the fields of a manifest by which the user tells an operator to do nothing, or to keep
// what it created. The value must be true, or match keepingValue.
var (
	pausingField = regexp.MustCompile(`(?i)pause|suspend|unmanaged|hibernat|skip.?reconcil|dry.?run`)
	keepingField = regexp.MustCompile(`(?i)retain|keep|preserve|orphan|protect|prevent`)
	keepingValue = regexp.MustCompile(`(?i)^(retain|keep|orphan|abandon|detach|halt|DoNotTerminate|DoNothing)$`)
	// notKeeping matches the words in which keepingField matches by accident, and storageField the paths at
	// which it is about volumes.
	notKeeping   = regexp.MustCompile(`(?i)keep.?alive|keeper|protected.?mode`)
	storageField = regexp.MustCompile(`(?i)volume|storage|persist|pvc|claim|disk`)
)

// A retention is what a manifest asks the operator to keep when the object is deleted.
type retention int

const (
	keepsNothing retention = iota
	keepsVolumes
	keepsAll
)

func retentionOf(manifest map[string]any) (r retention) {
	for path, leaf := range state.Flatten(manifest).Leaves {
		text := fmt.Sprint(leaf)
		switch asks := text == "true" && keepingField.MatchString(notKeeping.ReplaceAllString(path, "")) || keepingValue.MatchString(text); {
		case !asks || state.IsStatus(path):
		case storageField.MatchString(path):
			r = keepsVolumes
		default:
			return keepsAll
		}
	}
	return r
}

// covers reports whether a child may be kept. Volumes always may, and are useless without their passwords.
func (r retention) covers(o *state.Object) bool {
	return r == keepsAll || r == keepsVolumes && o.Ref.Kind == "Secret"
}

// isPaused reports whether a manifest tells the operator to do nothing.
func isPaused(manifest map[string]any) bool {
	for path, leaf := range state.Flatten(manifest).Leaves {
		if !state.IsStatus(path) && fmt.Sprint(leaf) == "true" && pausingField.MatchString(path) {
			return true
		}
	}
	return false
}
