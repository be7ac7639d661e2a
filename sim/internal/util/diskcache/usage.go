package diskcache

import (
	"context"
	"os/exec"
	"path/filepath"
	"strings"
)

// An Amount is a number of entries and their size.
type Amount struct {
	Entries int  `json:"entries"`
	Size    Size `json:"bytes"`
}

func (a *Amount) add(e entry) {
	a.Entries++
	a.Size += e.size
}

// A Part is one kind of entry that Trim may remove.
type Part struct {
	Name string `json:"name"`
	Amount
}

// A Folder is a directory and the size of its files.
type Folder struct {
	Dir  string `json:"dir"`
	Size Size   `json:"bytes"`
}

// Usage describes what a cache holds.
type Usage struct {
	Dir   string `json:"dir"`
	Limit Size   `json:"limitBytes"`
	// Total is the size of Parts, to which Limit applies.
	Total Size   `json:"bytes"`
	Parts []Part `json:"parts"`
	// Findings and Other are never trimmed. Other is whatever else is in Dir.
	Findings Amount `json:"findings"`
	Other    Size   `json:"otherBytes"`
	// Go is Go's build cache, which belongs to the go command. It is nil if there is none.
	Go *Folder `json:"goBuildCache,omitempty"`
}

// Usage measures the cache and Go's build cache.
func (c *Cache) Usage(ctx context.Context) (*Usage, error) {
	u := &Usage{Dir: c.Dir, Limit: c.Limit, Go: goBuildCache(ctx)}
	for _, p := range c.parts {
		entries, err := p.entries()
		if err != nil {
			return nil, err
		}
		sum := Part{Name: p.name}
		for _, e := range entries {
			sum.add(e)
		}
		u.Parts, u.Total = append(u.Parts, sum), u.Total+sum.Size
	}
	repositories, err := part{dir: filepath.Join(c.Dir, Findings)}.entries()
	for _, r := range repositories {
		findings, _ := part{dir: r.path}.entries() // a stray file has none
		for _, e := range findings {
			u.Findings.add(e)
		}
	}
	u.Other = max(0, SizeOf(c.Dir+string(filepath.Separator))-u.Total-u.Findings.Size) // the separator follows a link
	return u, err
}

func goBuildCache(ctx context.Context) *Folder {
	cmd := exec.CommandContext(ctx, "go", "env", "GOCACHE")
	cmd.Env = append(cmd.Environ(), "GOTOOLCHAIN=local") // do not download the toolchain of the current module
	out, err := cmd.Output()
	dir := strings.TrimSuffix(string(out), "\n")
	if err != nil || !filepath.IsAbs(dir) { // it may be "off"
		return nil
	}
	return &Folder{dir, SizeOf(dir + string(filepath.Separator))}
}
