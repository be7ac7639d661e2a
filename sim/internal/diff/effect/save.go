package effect

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// A draft is the scenario of an example. It is made with the example, because a case needs its pipeline.
type draft struct {
	doc *yamledit.Document
	// whyNot is set if doc is nil.
	whyNot string
}

func draftOf(e *Example, head *behaviour.Observation) draft {
	savable, is := e.Case.(Savable)
	added, existing := e.Delta.Checks()
	switch source := e.Case.Input().Source; {
	case source == Spec:
		return draft{whyNot: "a spec is Go code; add an assertion for the difference to that spec"}
	case !is && len(existing) > 0:
		return draft{whyNot: "its scenario already fails on the base"}
	case !is && len(added) > 0:
		return draft{whyNot: "it is a scenario of the project; add this check to it: " + jsonobj.Format(added[0])}
	case head.FailedBuiltIn() != "":
		return draft{whyNot: "the working tree fails the built-in check " + head.FailedBuiltIn() + " in it, so its scenario could not pass"}
	case len(added)+len(existing) == 0:
		return draft{whyNot: "diff can write no check for this difference in " + string(e.Delta[0].Aspect) + "; guard it with a spec or a unit test"}
	}
	doc, err := savable.Scenario(head)
	if err != nil {
		return draft{whyNot: "its scenario cannot be written: " + err.Error()}
	}
	var checks []any
	if list := yamledit.Field(doc.Root, "expect"); list != nil {
		for _, own := range list.Content {
			if slices.Contains(existing, yamledit.Text(own, "name")) {
				checks = append(checks, own)
			}
		}
	}
	for _, entry := range added {
		name := entry["name"]
		delete(entry, "name")
		checks = append(checks, namedCheck{name, entry})
	}
	yamledit.Delete(doc.Root, "expect")
	yamledit.Append(doc.Root, "expect", checks, "")
	return draft{doc: doc}
}

// A namedCheck puts the name of a check before its assertion.
type namedCheck struct {
	Name      any            `yaml:"name"`
	Assertion map[string]any `yaml:",inline"`
}

// Save writes each example into a folder, as a scenario whose checks pass on the working tree and fail on the base. It replaces no
// file. skipped says for each other example why it has no scenario.
func (s *Sheet) Save(dir string) (paths, skipped []string, err error) {
	for i, e := range s.examplesBySize() {
		d := s.drafts[e]
		if d.doc == nil {
			skipped = append(skipped, fmt.Sprintf("example %d: %s", i+1, d.whyNot))
			continue
		}
		path, err := d.write(dir, e.Delta[0].Name())
		if err != nil {
			return paths, skipped, fmt.Errorf("saving example %d: %w", i+1, err)
		}
		paths = append(paths, path)
	}
	return paths, skipped, nil
}

// examplesBySize returns the examples in the order of their numbers.
func (s *Sheet) examplesBySize() []*Example {
	return slices.SortedStableFunc(slices.Values(s.Examples), func(a, b *Example) int { return cmp.Compare(a.Case.Input().Size, b.Case.Input().Size) })
}

// write saves the draft under the first name that is free, or whose file has the same content.
func (d draft) write(dir, stem string) (path string, _ error) {
	if err := wholefile.Folder(dir); err != nil {
		return "", err
	}
	for n, name := 2, stem; ; n, name = n+1, fmt.Sprintf("%s-%d", stem, n) {
		yamledit.Set(d.doc.Root, "metadata", map[string]string{"name": name}, "")
		text, err := d.doc.Bytes()
		if err != nil {
			return "", err
		}
		path = filepath.Join(dir, name+".yaml")
		if _, absent := os.Lstat(path); absent != nil {
			return path, wholefile.Create(path, text)
		}
		if old, _ := os.ReadFile(path); bytes.Equal(old, mask.File(path, text)) { // a file that cannot be read differs
			return path, nil
		}
	}
}
