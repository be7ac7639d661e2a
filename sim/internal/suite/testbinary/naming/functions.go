package naming

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// theTest stands for the function of a test or spec in the name of a point, so that the test can be renamed.
const theTest = "the test"

// SyncName returns the name of the points at a place, such as "lock in Queue.Get from Controller.work". The second function is
// the nearest other one in the user's module.
func SyncName(p *wire.SyncPlace) string {
	function := DeclaredFunction(p.Site)
	name := string(p.Verb) + " in " + function
	for _, line := range p.Stack {
		if caller := DeclaredFunction(line); caller != function {
			return name + " from " + caller
		}
	}
	return name
}

var punctuation = strings.NewReplacer("[...]", "", "(", "", "*", "", ")", "")

// DeclaredFunction returns the name of the declared function that contains a line.
//
// The compiler numbers function literals, and names them after each function into which it has inlined their parent:
// "Start.(*Queue).Run.func2.1". Only the last declared name is the same after an edit, or with -race.
func DeclaredFunction(line wire.StackLine) string {
	plain := punctuation.Replace(line.Function)
	var declared []string
	isLiteral := false
	for part := range strings.SplitSeq(plain, ".") {
		part, _, inLoopBody := strings.Cut(part, "-")
		if isGenerated(part) {
			isLiteral = true
			continue
		}
		isLiteral = isLiteral || inLoopBody
		declared = append(declared, part)
	}
	if len(declared) == 0 {
		return plain
	}
	last := declared[len(declared)-1]
	mayHoldTest := last == "init" || strings.HasPrefix(last, "Test")
	switch {
	case line.InTestFile() && mayHoldTest:
		return theTest // the specs of a package are literals in its initializer
	case isLiteral:
		return last
	}
	return strings.Join(declared, ".")
}

// isGenerated reports whether the compiler has generated a part of a function's name.
func isGenerated(part string) bool {
	word := strings.TrimRight(part, "0123456789")
	return word == "" || word == "func" || word == "gowrap" || word == "deferwrap"
}
