package discover

import (
	"cmp"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// These limit what Examples and GoSources read, in bytes.
const (
	maxExampleFile = 256 << 10
	maxTestData    = 8 << 20
	maxGoFile      = 512 << 10
	maxGoSources   = 32 << 20
)

// Examples returns the objects in the repository's samples, docs, tests and test data, the best
// sources first. Custom resources are in their storage version, and have no status. The objects are
// not validated, but those that are meant to be rejected and those in proposals are left out.
func (o *Operator) Examples() (all []RepositoryObject) {
	if o.repo == nil {
		return nil
	}
	if o.testData == nil {
		o.testData = new(o.repo.withoutAssertions(o.repo.testData()))
	}
	ranks := map[string]int{}
	for _, example := range slices.Concat(o.repo.objects, *o.testData) {
		at := o.repo.locateObject(example)
		if example.GetKind() == crdKind || example.GetName() == "" || at.isInvalid() || at.isProposal() {
			continue
		}
		ranks[example.From] = at.rank()
		if at.has("testdata") {
			ranks[example.From] = location("tests/").rank()
		}
		example.Object = maps.Clone(example.Object)
		delete(example.Object, "status")
		all = append(all, example)
	}
	slices.SortStableFunc(all, func(a, b RepositoryObject) int { return cmp.Compare(ranks[a.From], ranks[b.From]) })
	return all
}

// testData returns the objects in the testdata folders, which scanRepository skips.
func (repo *repository) testData() (all []RepositoryObject) {
	left := int64(maxTestData)
	_ = fs.WalkDir(os.DirFS(repo.dir), ".", func(name string, entry fs.DirEntry, err error) error { // the callback never fails
		switch {
		case err != nil, entry.IsDir() && entry.Name() != "testdata" && slices.Contains(skippedFolders, entry.Name()):
			return fs.SkipDir
		case entry.Type().IsRegular() && isManifest(name) && strings.Contains("/"+name, "/testdata/"):
			if text := repo.readWithin(name, maxExampleFile, &left); !generatedHeader.Match(text) {
				all = append(all, concreteObjects(filepath.FromSlash(name), text)...)
			}
		}
		return nil
	})
	return all
}

// readWithin returns the text of a file and subtracts its size from left. It returns nil if the
// file is larger than limit or left, or cannot be read.
func (repo *repository) readWithin(file string, limit int64, left *int64) []byte {
	path := filepath.Join(repo.dir, file)
	if !spend(path, limit, left) {
		return nil
	}
	text, _ := readText(path)
	return text
}

// spend subtracts the size of a file from the bytes that are left to read. It reports false, and subtracts
// nothing, if the file is missing or is larger than limit or left.
func spend(path string, limit int64, left *int64) bool {
	info, err := os.Stat(path)
	if err != nil || info.Size() > min(limit, *left) {
		return false
	}
	*left -= info.Size()
	return true
}

// GoSources returns the paths of the operator's Go files, without tests, examples and generated code.
func (o *Operator) GoSources() (paths []string) {
	if o.repo == nil {
		return nil
	}
	left := int64(maxGoSources)
	for _, file := range o.repo.goFiles {
		if strings.HasPrefix(filepath.Base(file), "zz_") || o.repo.locate(file).isExample() {
			continue
		}
		if path := filepath.Join(o.repo.dir, file); spend(path, maxGoFile, &left) {
			paths = append(paths, path)
		}
	}
	return paths
}

// SampleFrom returns one of the Examples as a sample with its related objects, or false if the API
// server would reject it.
func (o *Operator) SampleFrom(example RepositoryObject) (Sample, bool) {
	d, custom := crdFor(o.CRDs, example)
	s := Sample{RepositoryObject: example, Builtin: !custom}
	if s.Builtin {
		if builtinResource(example) == nil || validateBuiltin(example) != nil {
			return s, false
		}
	} else if s.RepositoryObject = toStorageVersion(d, example); validateCustom(d, s.RepositoryObject) != nil {
		return s, false
	}
	s.Unstructured = *s.DeepCopy()
	s.Related = o.repo.relatedObjects(s.RepositoryObject, o.CRDs)
	s.setScope(o.CRDs)
	for k := range o.Samples {
		if other := &o.Samples[k]; other.GetKind() != s.GetKind() && s.dependsOn(other) {
			s.addRelated(other)
		}
	}
	return s, true
}

// IsCommonKey reports whether a label or annotation key belongs to Kubernetes or a deployment tool,
// and so is not addressed to an operator.
func IsCommonKey(key string) bool {
	domain, _, _ := strings.Cut(key, "/")
	return slices.Contains(commonKeyDomains, domain)
}

// IsOutputField reports whether a field's name says that it refers to an object to write.
func IsOutputField(name string) bool { return writesField.MatchString(name) }

// StringsFor returns strings to try for a schema with a format or a pattern. If the format is known,
// the only result is an example of it.
func StringsFor(format string) []string {
	if known := formatExamples[format]; known != "" {
		return []string{known}
	}
	return slices.Clone(candidateStrings)
}

// NewStorageClass returns a StorageClass for which the simulated cluster provisions volumes.
func NewStorageClass(name string) map[string]any { return newStorageClass(name).Object }
