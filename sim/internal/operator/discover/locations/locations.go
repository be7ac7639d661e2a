package locations

import (
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
)

// These words classify a path. They match whole words only: "test" does not match "latest".
var (
	exampleWords = []string{
		"test", "tests", "testing", "testsuite", "testsuites", "testcases", "testfiles", "testutil", "testutils", "envtest", "e2etest", "e2etests",
		"e2e", "hack", "dev", "example", "examples", "sample", "samples", "docs",
	}
	proposalWords = []string{"design", "proposal", "proposals", "keps", "enhancements", "changelog", "poc"}
	invalidWords  = []string{"invalid", "malformed", "bad", "negative", "errors", "failures"}
	// genericWords do not distinguish one sample from another.
	genericWords = []string{"config", "docs", "sample", "samples", "example", "examples", "simple", "basic", "readme", "index", "yaml", "yml", "json", "md", "mdx"}
)

// A FileLocation is a lower-case path in the repository, without the names that say nothing about the
// purpose of the file: the project's own name, and the API group and kind of the object in it.
// The chart of "load-test-operator" is not a test, and tekton.dev_tasks.yaml is not for development.
type FileLocation string

// Locate returns the location of a file or folder.
func (repo *Contents) Locate(path string) FileLocation {
	path, _, _ = strings.Cut(strings.ToLower(filepath.ToSlash(path)), ":") // drop the ":line" suffix of a Markdown code block
	for _, name := range repo.ProjectNames {
		// Remove the project's name from the path, unless it is a single word or has only words
		// such as those of "e2e-test": a folder with such a name may still hold examples or tests.
		if slices.ContainsFunc(repofile.Words(name), func(word string) bool { return !slices.Contains(exampleWords, word) }) && len(repofile.Words(name)) > 1 {
			path = strings.ReplaceAll(path, strings.ToLower(name), "")
		}
	}
	return FileLocation(path)
}

// LocateObject returns the location of the file that holds an object.
func (repo *Contents) LocateObject(o objects.RepositoryObject) FileLocation {
	group, resource := o.GroupVersionKind().Group, strings.ToLower(o.GetKind())
	if o.GetKind() == objects.CRDKind {
		group, _, _ = unstructured.NestedString(o.Object, "spec", "group")
		resource, _, _ = unstructured.NestedString(o.Object, "spec", "names", "plural")
	}
	path := string(repo.Locate(o.From))
	if strings.Contains(group, ".") {
		path = strings.ReplaceAll(path, group, "")
	}
	folder, file := filepath.Split(path)
	return FileLocation(folder + strings.Join(slices.DeleteFunc(repofile.Words(file), func(word string) bool { return word == resource }), "."))
}

// Has reports whether the location contains one of the words.
func (l FileLocation) Has(some ...string) bool {
	return slices.ContainsFunc(repofile.Words(string(l)), func(word string) bool { return slices.Contains(some, word) })
}

// IsExample reports whether the location holds documentation, samples or tests, not an installation.
func (l FileLocation) IsExample() bool {
	return l.IsProposal() || l.Has(exampleWords...) || repofile.IsMarkdown(string(l))
}

// IsProposal reports whether the location holds designs, which may never have been implemented.
func (l FileLocation) IsProposal() bool { return l.Has(proposalWords...) }

// IsInvalid reports whether the location holds objects that are meant to be rejected.
func (l FileLocation) IsInvalid() bool { return l.Has(invalidWords...) }

// IsSamples reports whether the location is a samples folder, such as kubebuilder's config/samples.
// Other example folders hold many files that are not samples.
func (l FileLocation) IsSamples() bool { return l.Has("samples") }

// Rank orders locations as sources of samples; lower is better. Tests come late because their
// objects are often unusual.
func (l FileLocation) Rank() int {
	folder := FileLocation(filepath.Dir(string(l)))
	switch {
	case l.IsProposal():
		return 7
	case strings.Contains("/"+string(l), "/config/samples/"):
		return 0
	case folder.Has("samples"):
		return 1
	case folder.Has("examples"):
		return 2
	case l.Has("example", "examples"):
		return 3
	case folder.Has("docs"):
		return 4
	case l.IsExample() && !l.Has("readme"):
		return 6
	}
	return 5
}

// Specificity counts the words in the path of an object beyond those of its kind and API version.
// The plainest sample has the fewest: ray-cluster.yaml comes before ray-cluster.volcano.yaml.
func Specificity(o objects.RepositoryObject) (n int) {
	file, _, _ := strings.Cut(o.From, ":")
	about := strings.ToLower(o.GetKind() + "." + o.GetAPIVersion())
	for _, word := range repofile.Words(file) {
		if !strings.Contains(about, word) && !slices.Contains(genericWords, word) {
			n++
		}
	}
	return n
}

// WithoutExamples returns the folders that hold no documentation, samples or tests.
func (repo *Contents) WithoutExamples(folders []string) []string {
	return slices.DeleteFunc(slices.Clone(folders), func(folder string) bool { return repo.Locate(folder).IsExample() })
}
