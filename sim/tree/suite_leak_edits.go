package tree

// goleakEdit keeps goleak from reporting the goroutines of the simulation.
var goleakEdit = dependencyEdit{
	module:     "go.uber.org/goleak",
	file:       "options.go",
	without:    "it reports the goroutines of the simulation as leaks",
	insertions: []insertion{{after: " *opts) filter(s stack.Stack) bool {", text: " if vmreplayOwns != nil && vmreplayOwns(s.Full()) { return true };"}},
	added:      "package goleak\n\nvar vmreplayOwns func(stack string) bool\n",
}

// gleakEdit does the same for Gomega's gleak.
var gleakEdit = dependencyEdit{
	module:     "github.com/onsi/gomega",
	file:       "gleak/goroutine/goroutine.go",
	without:    "gleak reports the goroutines of the simulation as leaks",
	insertions: []insertion{{after: "\nfunc Goroutines() []Goroutine {", text: " if vmreplayOwns != nil { return vmreplayOfSuite(goroutines(true)) };"}},
	added: `package goroutine

var vmreplayOwns func(stack string) bool

// vmreplayOfSuite keeps the first goroutine in any case, because that is the caller.
func vmreplayOfSuite(all []Goroutine) (kept []Goroutine) {
	for i, g := range all {
		if i == 0 || !vmreplayOwns(g.Backtrace) {
			kept = append(kept, g)
		}
	}
	return kept
}
`,
}
