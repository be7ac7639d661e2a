package buildfiles

import (
	"iter"
	"runtime"
	"strings"
)

// platformArgs substitutes the target platform of the image: Linux on this machine's architecture.
var platformArgs = strings.NewReplacer("${TARGETARCH}", runtime.GOARCH, "$TARGETARCH", runtime.GOARCH, "${TARGETOS}", "linux", "$TARGETOS", "linux")

// instructions yields each instruction of a Dockerfile in upper case, with its arguments on one line. As in Docker, a comment
// or an empty line does not end a continued line. BuildKit has a parser, but requiring that module would raise the versions
// of many libraries that Kubernetes' code is tested with.
func instructions(text string) iter.Seq2[string, string] {
	var code strings.Builder
	for line := range strings.Lines(platformArgs.Replace(text)) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
			code.WriteString(line + "\n")
		}
	}
	return func(yield func(instruction, arguments string) bool) {
		for line := range strings.Lines(strings.ReplaceAll(code.String(), "\\\n", " ")) {
			words := strings.Fields(line)
			if len(words) == 0 {
				continue
			}
			_, arguments, _ := strings.Cut(line, words[0])
			if !yield(strings.ToUpper(words[0]), strings.TrimSpace(arguments)) {
				return
			}
		}
	}
}
