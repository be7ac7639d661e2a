package goroot

import "strings"

// A rewrite replaces texts that occur several times in a file. It must change the file.
type rewrite struct {
	// file is relative to GOROOT/src, and is written as "old|new" where Go versions name it differently.
	file string
	// target describes the replaced code for an error.
	target   string
	replacer *strings.Replacer
}

// rewrites apply after all edits.
var rewrites = []rewrite{
	hashCalls("internal/runtime/maps/map.go"),
	hashCalls("internal/runtime/maps/table.go"),
	hashCalls("internal/runtime/maps/runtime_swiss.go|internal/runtime/maps/runtime.go"),
	hashCalls("internal/runtime/maps/runtime_fast64_swiss.go|internal/runtime/maps/runtime_fast64.go"),

	ownerChecks("runtime/chan.go"),
	ownerChecks("runtime/select.go"),
	ownerChecks("runtime/sema.go"),
	ownerChecks("runtime/time.go"),
	{"runtime/synctest.go", "a check for an idle goroutine", strings.NewReplacer("gp.waitreason.isIdleInSynctest()", "bubble.isIdle(gp)")},
}

// hashCalls redirects each hash of a map key to hashOf. The second pair is for go1.27, which bypasses the hasher for
// integer and pointer keys.
func hashCalls(file string) rewrite {
	return rewrite{file, "a call that hashes a map key", strings.NewReplacer(
		"typ.Hasher(", "hashOf(typ.Key, typ.Hasher, ",
		"if memHashAESImplemented && UseAeshash {", "if simulated && typ.Key.PtrBytes != 0 {\n\t\thash = hashOf(typ.Key, nil, abi.NoEscape(unsafe.Pointer(&key)), m.seed)\n\t} else if memHashAESImplemented && UseAeshash {",
	)}
}

// ownerChecks lets a nested bubble use what belongs to the suite's bubble: see added/runtime/vmreplay_nested.go.txt.
func ownerChecks(file string) rewrite {
	return rewrite{file, "a comparison with the caller's bubble", strings.NewReplacer(
		"getg().bubble != c.bubble", "!isWithin(c.bubble)",
		"c.bubble != getg().bubble", "!isWithin(c.bubble)",
		"getg().bubble != cas.c.bubble", "!isWithin(cas.c.bubble)",
		"getg().bubble != s.g.bubble", "!isWithin(s.g.bubble)",
	)}
}
