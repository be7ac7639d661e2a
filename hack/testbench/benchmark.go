//go:build linux

package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
)

// The cases.
const (
	cold      = "cold"
	edited    = "edited"
	unchanged = "unchanged"
	focused   = "focused"
)

var caseTitles = map[string]string{cold: "empty caches", edited: "one line edited", unchanged: "unchanged", focused: "one focused spec"}

// countedPackage stands for the libraries that suites and ordinary tests share.
const countedPackage = "k8s.io/api/core/v1"

// A benchmark runs the cases on a copy of a checkout.
type benchmark struct {
	options
	checkout         *checkout
	stock, simulated side
	table            table
	focusTarget      goPackage
	// previous holds stock Go's verdicts of the case before.
	previous verdicts
}

func run(ctx context.Context, o options, out io.Writer) error {
	if err := o.complete(); err != nil {
		return err
	}
	temp, err := os.MkdirTemp("", "testbench")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	work := cmp.Or(o.keep, temp)
	b := benchmark{options: o, table: table{out: out}}
	b.checkout, err = copyCheckout(ctx, o.dir, filepath.Join(work, "copy"))
	if err != nil {
		return err
	}
	defer b.checkout.remove()
	b.stock = side{program: "go", folder: filepath.Join(work, "stock"), temp: temp}
	b.simulated = side{program: o.vmreplay, folder: filepath.Join(work, "vmreplay"), temp: temp}
	if err := b.prepare(ctx); err != nil {
		return err
	}
	b.table.printHeader()
	defer b.table.printNotes()
	for i, name := range o.cases {
		if err := b.runCase(ctx, name, fmt.Sprintf("%d-%s", i+1, name)); err != nil {
			return fmt.Errorf("%s: %w", caseTitles[name], err)
		}
	}
	return nil
}

// prepare does the work that is not measured.
func (b *benchmark) prepare(ctx context.Context) (err error) {
	if err := b.checkout.listPackages(ctx, b.args); err != nil {
		return err
	}
	b.focusTarget, err = b.checkout.findTested(b.focusPackage)
	if err != nil {
		return err
	}
	if err := b.checkout.addSpecReporters(); err != nil {
		return err
	}
	for _, s := range []side{b.stock, b.simulated} {
		if err := os.MkdirAll(s.folder, 0o755); err != nil {
			return err
		}
		if b.cases[0] == cold {
			err = s.createCaches()
		} else {
			_, err = s.test(ctx, b.checkout.dir, "0-build", b.args.with("-run=^$"))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// runCase runs one case on both sides, and prints its rows. The outputs go to files whose names begin with label.
func (b *benchmark) runCase(ctx context.Context, name, label string) error {
	args, err := b.setUpCase(name)
	if err != nil {
		return err
	}
	// vmreplay runs first, so that a project which it refuses costs no stock build.
	simulated, err := b.simulated.test(ctx, b.checkout.dir, label, args)
	if err != nil {
		return err
	}
	stock, err := b.stock.test(ctx, b.checkout.dir, label, args)
	if err != nil {
		return err
	}
	b.previous = stock.verdicts
	b.table.printCase(caseTitles[name], stock, simulated)
	switch name {
	case cold:
		return b.noteCompilations()
	case unchanged:
		all := b.checkout.tested
		b.table.printTimes("without builds", stock.secondsOf(all), simulated.secondsOf(all))
		if suites := b.checkout.suites(); len(suites) > 0 && len(suites) < len(all) {
			b.table.printTimes("without builds, only suites", stock.secondsOf(suites), simulated.secondsOf(suites))
		}
	}
	return nil
}

// setUpCase returns the arguments of go test for a case, and makes its edit. After an edit, go test may take the results
// of unaffected packages from its cache, as it does for a user.
func (b *benchmark) setUpCase(name string) ([]string, error) {
	switch name {
	case edited:
		place, err := b.checkout.edit(b.focusTarget)
		if err != nil {
			return nil, err
		}
		b.table.note("The edit is at `%s`.", place)
	case unchanged:
		return b.args.with("-count=1"), nil
	case focused:
		filter, err := focusFlag(b.focusTarget, b.focus, b.previous)
		if err != nil {
			return nil, err
		}
		b.table.note("The focus is `%s` in `%s`.", filter, b.focusTarget.ImportPath)
		return slices.Concat([]string{b.focusTarget.ImportPath}, b.args.flags, []string{"-count=1", filter}), nil
	}
	return b.args.with(), nil
}

func (b *benchmark) noteCompilations() error {
	stock, err := countArchives(b.stock.goCache(), countedPackage)
	if err != nil {
		return err
	}
	simulated, err := countArchives(b.simulated.goCache(), countedPackage)
	if err != nil {
		return err
	}
	b.table.note("Compilations of `%s` with empty caches: %d by go test, %d by vmreplay test.", countedPackage, stock, simulated)
	return nil
}
