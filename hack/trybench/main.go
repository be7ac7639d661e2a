//go:build linux

// Command trybench measures what `vmreplay try` costs, beside an earlier version. It observes both from
// outside, through /proc, and prints Markdown tables. Run it from the repository's root:
//
//	go run ./hack/trybench [-before BINARY] [-parts mistakes,cost,heavy,growth]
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
const reference = "9a7be061"

// noBinary is the value of -before that measures only the current version.
const noBinary = "none"

func main() {
	now := flag.String("now", "bin/vmreplay", "the binary to measure")
	before := flag.String("before", "", "the binary to compare it with, or "+noBinary+"; by default, commit "+reference+" is built")
	parts := flag.String("parts", "mistakes,cost,heavy,growth", "the tables to print")
	operator := flag.String("operator", "", "measure only the cost of this operator, with the arguments as flags of try")
	b := &benchmark{out: os.Stdout, starts: map[[2]string]time.Duration{}, whole: map[target][]measurement{}}
	flag.StringVar(&b.generated, "keep", "", "the folder in which the generated operators stay, for example to profile them")
	flag.DurationVar(&b.patience, "interrupt-after", 0, "interrupt an invocation after this time, for an earlier version that overruns --for")
	flag.Parse()
	if err := b.run(*before, *now, strings.Split(*parts, ","), *operator, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "trybench:", err)
		os.Exit(1)
	}
}

func (b *benchmark) run(before, now string, parts []string, operator string, flags []string) (err error) {
	tables := map[string]func() error{
		"mistakes": b.mistakes, "growth": b.growth,
		"cost": func() error { return b.cost(sizes) }, "heavy": func() error { return b.cost(heavy) },
	}
	for _, part := range parts {
		if tables[part] == nil {
			return fmt.Errorf("-parts: expected mistakes, cost, heavy or growth, found %q", part)
		}
	}
	if before == "" {
		if before, err = buildReference(); err != nil {
			return err
		}
	}
	for _, binary := range []string{before, now} {
		if path, err := filepath.Abs(binary); err != nil {
			return err
		} else if binary != noBinary {
			b.binaries = append(b.binaries, path)
		}
	}
	if operator != "" {
		return b.cost([]target{{name: filepath.Base(operator), dir: operator, flags: strings.Join(flags, " ")}})
	}
	if b.generated == "" {
		if b.generated, err = os.MkdirTemp("", "trybench"); err != nil {
			return err
		}
		defer os.RemoveAll(b.generated)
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
