package source

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Digest returns a hash of the go.mod and the Go files of the module in dir, with its tests. Two checkouts of one commit
// have the same hash, wherever they are.
func Digest(dir string) string {
	hash := sha256.New()
	files, _ := List(dir, nil) // go cannot read the rest either
	for _, file := range files {
		isBuilt := filepath.Ext(file) == ".go" || filepath.Base(file) == "go.mod"
		if !isBuilt || ModuleOf(filepath.Dir(file)) != dir {
			continue
		}
		text, _ := os.ReadFile(file) // as above
		fmt.Fprintf(hash, "%q %x\n", strings.TrimPrefix(file, dir), sha256.Sum256(text))
	}
	return fmt.Sprintf("%.8x", hash.Sum(nil))
}
