// Package docs_test checks the links of the manual, and its tables of judged findings. hack/bats/docs.bats runs its commands.
package docs_test

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var (
	fencedCode  = regexp.MustCompile("(?ms)^ *```.*?^ *```$")
	inlineCode  = regexp.MustCompile("`[^`\n]*`")
	linkTarget  = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading     = regexp.MustCompile(`(?m)^#+ +(.*)$`)
	notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)
)

var checkout = os.DirFS("..")

// index is the page that lists all other pages.
const index = "docs/README.md"

// pages returns the Markdown files under docs.
func pages(t *testing.T) (all []string) {
	t.Helper()
	err := fs.WalkDir(checkout, "docs", func(name string, _ fs.DirEntry, err error) error {
		if path.Ext(name) == ".md" {
			all = append(all, name)
		}
		return err
	})
	if err != nil || len(all) == 0 {
		t.Fatalf("expected pages in docs, found none: %v", err)
	}
	return all
}

// prose returns a page without its code blocks.
func prose(files fs.FS, page string) (string, error) {
	text, err := fs.ReadFile(files, page)
	return fencedCode.ReplaceAllString(string(text), ""), err
}

// relativeLinks returns the targets of the links in text, except absolute URLs.
func relativeLinks(text string) (targets []string) {
	for _, m := range linkTarget.FindAllStringSubmatch(inlineCode.ReplaceAllString(text, ""), -1) {
		if !strings.Contains(m[1], "://") {
			targets = append(targets, m[1])
		}
	}
	return targets
}

// anchors returns the anchors that GitHub generates for the headings in text.
func anchors(text string) (all []string) {
	seen := map[string]int{}
	for _, m := range heading.FindAllStringSubmatch(text, -1) {
		anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-")
		if seen[anchor]++; seen[anchor] > 1 {
			anchor = fmt.Sprintf("%s-%d", anchor, seen[anchor]-1)
		}
		all = append(all, anchor)
	}
	return all
}

// brokenLinks returns the relative links of a page whose file or heading does not exist.
func brokenLinks(t *testing.T, files fs.FS, page string) (broken []string) {
	t.Helper()
	text, err := prose(files, page)
	if err != nil {
		t.Fatal(err)
	}
	for _, link := range relativeLinks(text) {
		file, anchor, hasAnchor := strings.Cut(link, "#")
		target := page
		if file != "" {
			target = path.Join(path.Dir(page), file)
		}
		if _, err := fs.Stat(files, target); err != nil {
			broken = append(broken, link)
		} else if hasAnchor {
			if text, err := prose(files, target); err != nil || !slices.Contains(anchors(text), anchor) {
				broken = append(broken, link)
			}
		}
	}
	return broken
}

func TestLinksResolve(t *testing.T) {
	outsideManual := []string{
		"README.md", ".github/CONTRIBUTING.md", "hack/README.md",
		"fixtures/README.md", "fixtures/examples/README.md", "fixtures/examples/bindings/README.md",
		"fixtures/releases/UPGRADING.md",
		"sim/internal/packs/kubevirt/kubevirt.md", "sim/internal/packs/ovn/kube-ovn.md", "sim/internal/packs/deckhouse/deckhouse.md",
	}
	for _, page := range append(pages(t), outsideManual...) {
		for _, link := range brokenLinks(t, checkout, page) {
			t.Errorf("%s links to %s: expected that file or heading, found none", page, link)
		}
	}
}

func TestBrokenLinksAreDetected(t *testing.T) {
	files := fstest.MapFS{
		"a/page.md": {Data: []byte("# Top\n[1](#top) [2](../b.md#what-try-does) [3](../b.md#twice-1) [4](https://example.com/x) `[5](code)`\n" +
			"[6](#bottom) [7](b.md) [8](../b.md#comment)\n```\n[9](code)\n```\n")},
		"b.md": {Data: []byte("## What `try` does?\n# Twice\n# Twice\n```sh\n# comment\n```\n")},
	}
	want := []string{"#bottom", "b.md", "../b.md#comment"}
	if got := brokenLinks(t, files, "a/page.md"); !slices.Equal(got, want) {
		t.Errorf("expected the broken links %q, found %q", want, got)
	}
}

// linkedPages returns the Markdown files that a page links to, sorted and each once.
func linkedPages(t *testing.T, files fs.FS, page string) (linked []string) {
	t.Helper()
	text, err := prose(files, page)
	if err != nil {
		t.Fatal(err)
	}
	for _, link := range relativeLinks(text) {
		if file, _, _ := strings.Cut(link, "#"); path.Ext(file) == ".md" {
			linked = append(linked, path.Join(path.Dir(page), file))
		}
	}
	slices.Sort(linked)
	return slices.Compact(linked)
}

func TestLinkedPagesCountOnce(t *testing.T) {
	files := fstest.MapFS{"a/page.md": {Data: []byte("[1](c.md#top) [2](../b.md) [3](c.md) [4](#top) [5](LICENSE) [6](https://example.com/d.md)\n")}}
	want := []string{"a/c.md", "b.md"}
	if got := linkedPages(t, files, "a/page.md"); !slices.Equal(got, want) {
		t.Errorf("expected the pages %q, found %q", want, got)
	}
}

func TestIndexListsEveryPage(t *testing.T) {
	listed := linkedPages(t, checkout, index)
	for _, page := range pages(t) {
		if page != index && !slices.Contains(listed, page) {
			t.Errorf("expected a link to %s in %s, found none", page, index)
		}
	}
}

// The README is a newcomer's first page, so it leaves most of the manual to the index.
func TestReadmeLinksFewPages(t *testing.T) {
	const atMost = 15
	linked := linkedPages(t, checkout, "README.md")
	if len(linked) > atMost {
		t.Errorf("expected links to at most %d pages in README.md, found %d: %q", atMost, len(linked), linked)
	}
	if !slices.Contains(linked, index) {
		t.Errorf("expected a link to %s in README.md, found none", index)
	}
}
