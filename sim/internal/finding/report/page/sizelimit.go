package page

import "slices"

// maxTimelineBytes limits the total size of a page's timelines. A larger page is slow to open and
// too large to attach to an issue.
const maxTimelineBytes = 20 << 20

// fit drops timelines, last first, until the packed bundles fit the limit. It drops those of
// expected runs before those of unexpected ones. It always keeps one, so that a page of a single
// run has its timeline however large that is.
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
