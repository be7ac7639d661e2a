package diskcache

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// maxLogs is how many logs the cache keeps.
const maxLogs = 100

// SaveLog stores the full output of a command, and removes the oldest logs. The file is named after its contents, so
// commands that run at the same time do not overwrite each other's, and a repeated search prints the same path.
func SaveLog(command, text string) (path string, _ error) {
	root, err := Root()
	if err != nil {
		return "", err
	}
	logs, sum := part{dir: filepath.Join(root, Logs)}, sha256.Sum256([]byte(text))
	if err := os.MkdirAll(logs.dir, 0o700); err != nil {
		return "", err
	}
	path = filepath.Join(logs.dir, fmt.Sprintf("%s-%x.log", command, sum[:5]))
	if err := wholefile.Replace(path, []byte(text)); err != nil {
		return "", err
	}
	all, _ := logs.entries() // the next command removes what this one cannot
	slices.SortFunc(all, func(a, b entry) int { return b.used.Compare(a.used) })
	for _, e := range all[min(len(all), maxLogs):] {
		if e.path != path {
			_ = os.Remove(e.path)
		}
	}
	return path, nil
}
