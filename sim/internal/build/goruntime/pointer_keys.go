package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var pointerKeys = &patch.Patch{
	Name:      "pointer-keys",
	Purpose:   "hashes a pointer in a map key by an ID that is the same in every process",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("runtime/alg.go", "typehash").Prepend(`
			if k := t.Kind(); simulated && (k == abi.Pointer || k == abi.Chan || k == abi.UnsafePointer) {
				return pointerHash(p, h)
			}`),
		patch.Func("runtime/alg.go", "typehash").
			Replace(`abi.TFlagRegularMemory != 0`, `abi.TFlagRegularMemory != 0 && (t.PtrBytes == 0 || !simulated)`),
		// The sweeper removes the IDs of dead objects, after finalizers have marked the objects that they revive.
		patch.Struct("runtime/mheap.go", "mspan").AddFields(`pointerEntries *pointerEntry`),
		patch.Func("runtime/mgcsweep.go", "sweepLocked.sweep").Statement("if hadSpecials && s.specials == nil").
			Before(`pointerIDs.sweep(s)`),

		redirectHashes(patch.File("internal/runtime/maps/map.go")),
		redirectHashes(patch.File("internal/runtime/maps/table.go")),
		redirectHashes(patch.File("internal/runtime/maps/runtime_swiss.go", "internal/runtime/maps/runtime.go")),
		// Since Go 1.27, integer and pointer keys bypass the hasher.
		redirectInlineHashes("UseAeshash").
			Or(redirectInlineHashes("useAeshash64")). // Go 1.28
			Or(redirectHashes(wordKeys)),
	},
	Adds: added(
		"runtime/vmreplay_pointers.go",
		"runtime/vmreplay_pointer_table.go",
	),
}

// wordKeys has the operations of maps whose keys take 64 bits.
var wordKeys = patch.File("internal/runtime/maps/runtime_fast64_swiss.go", "internal/runtime/maps/runtime_fast64.go")

// redirectHashes makes a file call hashOf for each hash of a map key.
func redirectHashes(file patch.Anchor) patch.SourceEdit {
	return file.ReplaceAll(`typ.Hasher(`, `hashOf(typ.Key, typ.Hasher, `)
}

// redirectInlineHashes makes the operations of wordKeys call hashOf for a pointer. usesAES names the variable by which they
// choose their own hash function.
func redirectInlineHashes(usesAES string) patch.SourceEdit {
	choice := `if memHashAESImplemented && ` + usesAES + ` {`
	return wordKeys.ReplaceAll(choice, `
		if simulated && typ.Key.PtrBytes != 0 {
			hash = hashOf(typ.Key, nil, abi.NoEscape(unsafe.Pointer(&key)), m.seed)
		} else `+choice)
}
