package oracle

import "fmt"

// A retention is what a manifest asks the operator to keep when the object is deleted.
type retention int

const (
	keepsNothing retention = iota
	keepsVolumes
	keepsAll
)

func retentionOf(manifest map[string]any) (r retention) {
	for path, leaf := range flatten(manifest).leaves {
		text := fmt.Sprint(leaf)
		switch asks := text == "true" && keepingField.MatchString(notKeeping.ReplaceAllString(path, "")) || keepingValue.MatchString(text); {
		case !asks || isStatus(path):
		case storageField.MatchString(path):
			r = keepsVolumes
		default:
			return keepsAll
		}
	}
	return r
}

// covers reports whether a child may be kept. Volumes always may, and are useless without their passwords.
func (r retention) covers(o *object) bool {
	return r == keepsAll || r == keepsVolumes && o.ref.Kind == "Secret"
}

// isPaused reports whether a manifest tells the operator to do nothing.
func isPaused(manifest map[string]any) bool {
	for path, leaf := range flatten(manifest).leaves {
		if !isStatus(path) && fmt.Sprint(leaf) == "true" && pausingField.MatchString(path) {
			return true
		}
	}
	return false
}
