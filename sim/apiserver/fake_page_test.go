package apiserver_test

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestFakePageShowsExample checks that the Go block of docs/reference/cluster.md is fake_example_test.go.
func TestFakePageShowsExample(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/cluster.md")
	if err != nil {
		t.Fatal(err)
	}
	example, err := os.ReadFile("fake_example_test.go")
	if err != nil {
		t.Fatal(err)
	}
	_, block, _ := strings.Cut(string(page), "```go\n")
	block, _, _ = strings.Cut(block, "```\n")
	if diff := cmp.Diff(string(example), block); diff != "" {
		t.Errorf("copy the example into the page (-example +page):\n%s", diff)
	}
}
