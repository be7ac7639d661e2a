package page

import "slices"

// mostBytes is how much of a page its timelines may be: a larger one is slow to open, and too
// large to attach to an issue.
const mostBytes = 20 << 20

// fit leaves timelines out until the packed bundles are within a limit, from the last one on:
// first those of runs that went as expected. One always stays, so that a page of a single run
// has it, however large.
func (v *view) fit(bundles []*bundle, limit int) (err error) {
	size := 0
	for _, text := range v.Bundles {
		size += len(text)
	}
	stays := max(0, slices.IndexFunc(v.Runs, func(e entry) bool { return e.Bundle >= 0 && !e.AsExpected() }))
	for _, expected := range []bool{true, false} {
		for i := len(bundles) - 1; i >= 0 && size > limit; i-- {
			rest := newBundle()
			for _, m := range bundles[i].records {
				if e := &v.Runs[m.run]; m.run != stays && e.AsExpected() == expected {
					e.Bundle = -1
					v.LeftOut++
				} else {
					rest.records = append(rest.records, m)
				}
			}
			size -= len(v.Bundles[i])
			if v.Bundles[i], err = rest.pack(); err != nil {
				return err
			}
			bundles[i] = rest
			size += len(v.Bundles[i])
		}
	}
	return nil
}
