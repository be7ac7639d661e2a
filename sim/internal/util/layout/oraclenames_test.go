package layout

import (
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// TestContractOraclesAreNamedInThreeFiles checks the code and the comments of all Go files but the tests. It ignores case,
// so the keyword statusIsTrue also stands for a constant StatusIsTrue.
func TestContractOraclesAreNamedInThreeFiles(t *testing.T) {
	keywords, files := map[string]string{}, map[string][]string{}
	for _, word := range check.Words.Words() {
		if o, is := word.New().(*check.Oracle); is && oracle.IsContract(o.Name) {
			keywords[o.Name] = strings.ToLower(word.Name)
		}
	}
	if len(keywords) == 0 {
		t.Fatal("want some oracles of contracts among the keywords of checks, found none")
	}
	err := fs.WalkDir(os.DirFS(simDir), ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
			return err
		}
		content, err := os.ReadFile(simDir + "/" + file)
		text := strings.ToLower(string(content))
		for name, keyword := range keywords {
			if strings.Contains(text, name) || strings.Contains(text, keyword) {
				files[name] = append(files[name], file)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, keyword := range keywords {
		if want := slices.Sorted(slices.Values([]string{"internal/scenario/oracle/" + keyword + ".go", "internal/scenario/oracle/list.go", "internal/scenario/check/oracles.go"})); !slices.Equal(files[name], want) {
			t.Errorf("%s is named in %v, want only %v: declare a property in oracle.Traits or oracle.Breach instead", name, files[name], want)
		}
	}
}
