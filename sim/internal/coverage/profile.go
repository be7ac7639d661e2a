package coverage

import "fmt"

// Profile returns the coverage of all blocks, reachable or not, in the format of go test -coverprofile.
func (r *Report) Profile() []byte {
	text := []byte("mode: set\n")
	for _, f := range r.Files {
		for _, b := range f.Blocks {
			ran := 0
			if b.Covered {
				ran = 1
			}
			text = fmt.Appendf(text, "%s:%d.%d,%d.%d %d %d\n", f.ImportPath, b.StartLine, b.StartColumn, b.EndLine, b.EndColumn, b.Statements, ran)
		}
	}
	return text
}
