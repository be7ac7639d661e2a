package repofile

import (
	"os"

	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Read reads a file and normalizes its text.
func Read(path string) ([]byte, error) {
	text, err := os.ReadFile(path)
	return userfile.Normalize(text), err
}
