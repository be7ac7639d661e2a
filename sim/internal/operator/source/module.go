package source

import (
	"os"
	"path/filepath"
)

// ModuleOf returns the nearest folder at or above folder that has a go.mod, or "".
func ModuleOf(folder string) string {
	start, err := filepath.Abs(folder)
	for dir := start; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	return ""
}
