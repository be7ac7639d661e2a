package wire

import (
	"os"
	"regexp"
	"strings"
)

// AggregatedServer is the kind of a remark whose subject is an APIService with a server behind it.
const AggregatedServer RemarkKind = "aggregated-server"

// fileFlag matches the flags of kube-apiserver whose values may be files.
var fileFlag = regexp.MustCompile(`^--.*(file|config|key|certificate|authority)$`)

// ReadFlagFiles returns the readable files that the flags of kube-apiserver name, by path. The test binary has to read them,
// because only it knows its working directory and its private copies of files.
func ReadFlagFiles(args []string) map[string][]byte {
	files := map[string][]byte{}
	for i, arg := range args {
		name, path, hasValue := strings.Cut(arg, "=")
		if !fileFlag.MatchString(name) {
			continue
		}
		if !hasValue && i+1 < len(args) {
			path = args[i+1]
		}
		if content, err := os.ReadFile(path); err == nil {
			files[path] = content
		}
	}
	return files
}
