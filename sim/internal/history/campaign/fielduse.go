package campaign

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// fieldIndex tells how the repository uses the fields of its kinds. Each part is computed on demand.
type fieldIndex struct {
	program *coverage.Fields
	// others holds the text of the files outside the operator's programs that may read a field.
	others *[][]byte
}

// useOf returns how the code uses a field of the sample, as far as the runs without faults tell.
func (k *SampleHistories) useOf(path delta.Path) coverage.FieldUse {
	hs := k.all
	if hs.fields.program == nil {
		hs.fields.program = coverage.IndexFields(hs.Subject.Code())
	}
	var keys []string
	for _, segment := range path {
		if !segment.Item {
			keys = append(keys, segment.Key)
		}
	}
	use := hs.fields.program.Use(k.creation.Sample.GetKind(), keys, hs.Coverage.faultFree)
	if !use.IsUnused() {
		return use
	}
	if hs.fields.others == nil {
		hs.fields.others = new(hs.otherReaders())
	}
	if slices.ContainsFunc(*hs.fields.others, func(text []byte) bool { return bytes.Contains(text, []byte("."+use.Name)) }) {
		use.Unread, use.DisabledBy = false, ""
	}
	return use
}

// maxReaderSize is the size of the largest file that may be a template, or code that somebody wrote.
const maxReaderSize = 512 << 10

// otherReaders returns the text of the repository's templates, and of its Go files that are not part of the operator. An
// agent in the pods may read the custom resource too.
func (hs *Histories) otherReaders() (all [][]byte) {
	paths, _ := source.List(hs.Subject.Operator.Dir, nil) // a folder that cannot be read is not built either
	for _, path := range paths {
		if info, err := os.Stat(path); err != nil || info.Size() > maxReaderSize {
			continue
		}
		text, _ := os.ReadFile(path)
		inModule, _ := filepath.Rel(hs.Subject.Module(), path)
		isCode := source.IsCode(path) && !hs.Subject.Code().HasFile(filepath.ToSlash(inModule)) && !bytes.Contains(text, []byte("DO NOT EDIT"))
		if isCode || filepath.Ext(path) != ".go" && bytes.Contains(text, []byte("{{")) {
			all = append(all, text)
		}
	}
	return all
}
