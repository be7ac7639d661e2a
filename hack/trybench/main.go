//go:build linux

// Command trybench measures what `vmreplay try` costs, beside an earlier version. It observes both from
// outside, through /proc, and prints Markdown tables. Run it from the repository's root:
//
//	go run ./hack/trybench [-before BINARY] [-parts mistakes,cost,growth]
//	go run ./hack/trybench [-before BINARY] -operator DIR -- FLAGS OF TRY
//
// docs/results.md has the latest figures.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// reference is the commit with which the current version is compared by default.
const reference = "31cb0ce9"

func main() {
	now := flag.String("now", "bin/vmreplay", "the binary to measure")
	before := flag.String("before", "", "the binary to compare it with; by default, commit "+reference+" is built")
	parts := flag.String("parts", "mistakes,cost,growth", "the tables to print")
	operator := flag.String("operator", "", "measure only the cost of this operator, with the arguments as flags of try")
	flag.Parse()
	if err := run(*before, *now, strings.Split(*parts, ","), *operator, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "trybench:", err)
		os.Exit(1)
	}
}

func run(before, now string, parts []string, operator string, flags []string) (err error) {
	b := &benchmark{out: os.Stdout, starts: map[[2]string]time.Duration{}, whole: map[target]pair{}}
	tables := map[string]func() error{"mistakes": b.mistakes, "cost": func() error { return b.cost(sizes) }, "growth": b.growth}
	for _, part := range parts {
		if tables[part] == nil {
			return fmt.Errorf("-parts: expected mistakes, cost or growth, found %q", part)
		}
	}
	if before == "" {
		if before, err = buildReference(); err != nil {
			return err
		}
	}
	for i, binary := range []string{before, now} {
		if b.binaries[i], err = filepath.Abs(binary); err != nil {
			return err
		}
	}
	if operator != "" {
		return b.cost([]target{{filepath.Base(operator), operator, strings.Join(flags, " ")}})
	}
	for _, part := range parts {
		err = errors.Join(err, tables[part]())
	}
	return err
}

// buildReference builds the reference commit from the repository's history, unless its binary exists.
func buildReference() (binary string, err error) {
	if binary, err = filepath.Abs(".cache/bin/vmreplay-" + reference); err != nil {
		return "", err
	}
	if _, err := os.Stat(binary); err == nil {
		return binary, nil
	}
	source, err := os.MkdirTemp("", "trybench")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(source)
	archive := filepath.Join(source, "source.tar")
	for _, args := range [][]string{
		{"git", "archive", "-o", archive, reference},
		{"tar", "-xf", archive, "-C", source},
		{"go", "build", "-C", source, "-o", binary, "./sim/cmd/vmreplay"},
	} {
		if out, err := exec.Command(args[0], args[1:]...).CombinedOutput(); err != nil {
			return "", fmt.Errorf("building commit %s: %s: %w\n%sfetch the whole history, or pass a binary with -before", reference, args[0], err, out)
		}
	}
	return binary, nil
}
