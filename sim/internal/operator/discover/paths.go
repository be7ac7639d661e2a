package discover

import (
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// skippedFolders are never read: they hold no manifests or programs of the project itself.
var skippedFolders = []string{".git", ".github", "node_modules", "vendor", "testdata", "third_party"}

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

// words splits a path or a name into lower-case words.
func words(path string) []string {
	return strings.FieldsFunc(strings.ToLower(path), func(r rune) bool { return strings.ContainsRune("/-_.: ", r) })
}

// A location is a lower-case path in the repository, without the names that say nothing about the
// purpose of the file: the project's own name, and the API group and kind of the object in it.
// The chart of "load-test-operator" is not a test, and tekton.dev_tasks.yaml is not for development.
type location string

// locate returns the location of a file or folder.
func (repo *repository) locate(path string) location {
	path, _, _ = strings.Cut(strings.ToLower(filepath.ToSlash(path)), ":") // drop the ":line" suffix of a Markdown code block
	for _, name := range repo.projectNames {
		// Remove the project's name from the path, unless it is a single word or has only words
		// such as those of "e2e-test": a folder with such a name may still hold examples or tests.
		if slices.ContainsFunc(words(name), func(word string) bool { return !slices.Contains(exampleWords, word) }) && len(words(name)) > 1 {
			path = strings.ReplaceAll(path, strings.ToLower(name), "")
		}
	}
	return location(path)
}

// locateObject returns the location of the file that holds an object.
func (repo *repository) locateObject(o RepositoryObject) location {
	group, resource := o.GroupVersionKind().Group, strings.ToLower(o.GetKind())
	if o.GetKind() == crdKind {
		group, _, _ = unstructured.NestedString(o.Object, "spec", "group")
		resource, _, _ = unstructured.NestedString(o.Object, "spec", "names", "plural")
	}
	path := string(repo.locate(o.From))
	if strings.Contains(group, ".") {
		path = strings.ReplaceAll(path, group, "")
	}
	folder, file := filepath.Split(path)
	return location(folder + strings.Join(slices.DeleteFunc(words(file), func(word string) bool { return word == resource }), "."))
}

// has reports whether the location contains one of the words.
func (l location) has(some ...string) bool {
	return slices.ContainsFunc(words(string(l)), func(word string) bool { return slices.Contains(some, word) })
}

// isExample reports whether the location holds documentation, samples or tests, not an installation.
func (l location) isExample() bool {
	return l.isProposal() || l.has(exampleWords...) || isMarkdown(string(l))
}

// isProposal reports whether the location holds designs, which may never have been implemented.
func (l location) isProposal() bool { return l.has(proposalWords...) }

// isInvalid reports whether the location holds objects that are meant to be rejected.
func (l location) isInvalid() bool { return l.has(invalidWords...) }

// isSamples reports whether the location is a samples folder, such as kubebuilder's config/samples.
// Other example folders hold many files that are not samples.
func (l location) isSamples() bool { return l.has("samples") }

func isMarkdown(path string) bool {
	return slices.Contains([]string{".md", ".mdx"}, strings.ToLower(filepath.Ext(path)))
}

// isManifest reports whether a file has an extension that kubectl reads.
func isManifest(path string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(path)))
}

// rank orders locations as sources of samples; lower is better. Tests come late because their
// objects are often unusual.
func (l location) rank() int {
	folder := location(filepath.Dir(string(l)))
	switch {
	case l.isProposal():
		return 7
	case strings.Contains("/"+string(l), "/config/samples/"):
		return 0
	case folder.has("samples"):
		return 1
	case folder.has("examples"):
		return 2
	case l.has("example", "examples"):
		return 3
	case folder.has("docs"):
		return 4
	case l.isExample() && !l.has("readme"):
		return 6
	}
	return 5
}

// specificity counts the words in the path of an object beyond those of its kind and API version.
// The plainest sample has the fewest: ray-cluster.yaml comes before ray-cluster.volcano.yaml.
func specificity(o RepositoryObject) (n int) {
	file, _, _ := strings.Cut(o.From, ":")
	about := strings.ToLower(o.GetKind() + "." + o.GetAPIVersion())
	for _, word := range words(file) {
		if !strings.Contains(about, word) && !slices.Contains(genericWords, word) {
			n++
		}
	}
	return n
}
