package callstack

import "strings"

// ParseDump returns the stack of the first goroutine in the Go runtime's crash output, which is the goroutine that has
// crashed. The last frame may be the go statement. Each file has the path under which it was compiled.
func ParseDump(dump string) (stack []Frame) {
	dump, _, _ = strings.Cut(dump, "\n\ngoroutine ")
	var call string // the line above a position, such as "example.com/op/c.(*T).run(0x1)"
	for line := range strings.Lines(dump) {
		if creator, isGo := strings.CutPrefix(line, "created by "); isGo {
			call, _, _ = strings.Cut(strings.TrimSpace(creator), " ")
			continue
		}
		at, isPosition := strings.CutPrefix(line, "\t")
		if !isPosition {
			call = line[:max(0, strings.LastIndexByte(line, '('))]
			continue
		}
		at, _, _ = strings.Cut(strings.TrimSpace(at), " +0x")
		f := Parse(at)
		_, f.Function, _ = strings.Cut(call[strings.LastIndexByte(call, '/')+1:], ".")
		stack = append(stack, f)
	}
	return stack
}
