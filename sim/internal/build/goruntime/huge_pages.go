package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var hugePages = &patch.Patch{
	Name:      "huge-pages",
	Purpose:   "gives the heap huge pages, without which a short run spends a sixth of its time on page faults",
	Necessity: patch.SavesTime,
	Edits: []patch.SourceEdit{
		patch.Func("runtime/mheap.go", "mheap.grow").Statement("sysMap(unsafe.Pointer(v), nBase-v").After(`
			if simulated {
				sysHugePage(unsafe.Pointer(v), nBase-v)
			}`),
	},
}
