//go:build linux

package main

import (
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// A benchmark measures two binaries of vmreplay: the earlier one, and the current one.
type benchmark struct {
	out      io.Writer
	binaries [2]string
	// starts holds the CPU time that an operator's process needs before it reaches main, by vmreplay's
	// binary and the operator's folder.
	starts map[[2]string]time.Duration
	whole  map[target]pair // the invocations that have run to their end
}

// A pair holds a measurement of each binary.
type pair [2]usage

// measure invokes both binaries on a target. The operator is built beforehand.
func (b *benchmark) measure(t target, until end) (p pair, err error) {
	if known, ok := b.whole[t]; ok && until == atExit {
		return known, nil
	}
	for i, binary := range b.binaries {
		args := slices.Concat([]string{binary, "try", "--jobs", "1", "--upgrade-from", "none"}, strings.Fields(t.flags))
		key := [2]string{binary, t.dir}
		if _, built := b.starts[key]; !built {
			if b.starts[key], err = build(t.dir, args); err != nil {
				return p, err
			}
		}
		if p[i], err = observe(t.dir, args, until); err != nil {
			return p, err
		}
		p[i].start = time.Duration(p[i].processes) * b.starts[key]
	}
	if until == atExit {
		b.whole[t] = p
	}
	return p, nil
}

// build lets try build the operator, and measures the start of its process.
func build(dir string, args []string) (time.Duration, error) {
	u, err := observe(dir, args, atOperator)
	if err != nil {
		return 0, err
	}
	if u.binary == "" {
		return 0, fmt.Errorf("%s: expected try to start the operator, found no such process", dir)
	}
	starts := make([]time.Duration, 9)
	for i := range starts {
		cmd := exec.Command(u.binary, "-test.run=^$")
		if err := cmd.Run(); err != nil {
			return 0, fmt.Errorf("%s: starting the operator without running main: %w", dir, err)
		}
		starts[i] = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	slices.Sort(starts)
	return starts[len(starts)/2], nil
}

func (b *benchmark) header(columns ...string) {
	fmt.Fprintf(b.out, "\n| %s |\n|%s\n", strings.Join(columns, " | "), strings.Repeat("---|", len(columns)))
}

// row prints a figure of both binaries, and its ratio.
func (b *benchmark) row(label, format string, before, now float64) {
	fmt.Fprintf(b.out, "| %s | "+format+" | "+format+" | %.2f |\n", label, before, now, now/before)
}

// mistakes prints the CPU time until the first finding for each planted mistake.
func (b *benchmark) mistakes() error {
	b.header("CPU seconds until it is found", "Before", "Now", "Ratio")
	var sum [2]float64
	var missed error
	for _, t := range mistakes() {
		p, err := b.measure(t, atFinding)
		if err != nil {
			return err
		}
		if !p[0].found || !p[1].found {
			missed = errors.Join(missed, fmt.Errorf("%s: expected a finding with %s; before: %t, now: %t", t.name, t.flags, p[0].found, p[1].found))
			continue
		}
		before, now := p[0].total().Seconds(), p[1].total().Seconds()
		b.row("`"+t.name+"`", "%.1f", before, now)
		sum[0], sum[1] = sum[0]+before, sum[1]+now
	}
	b.row("all", "%.1f", sum[0], sum[1])
	return missed
}

// figures are the rows that cost prints for each target.
var figures = []struct {
	name, format string
	of           func(usage) float64
}{
	{"total CPU seconds", "%.1f", func(u usage) float64 { return u.total().Seconds() }},
	{"of these, the go command", "%.1f", func(u usage) float64 { return u.tools.Seconds() }},
	{"operator's processes", "%.0f", func(u usage) float64 { return float64(u.processes) }},
	{"total CPU / the operator's own", "%.2f", func(u usage) float64 { return float64(u.total()) / float64(u.operator) }},
	{"process start, % of total CPU", "%.0f", func(u usage) float64 { return 100 * float64(u.start) / float64(u.total()) }},
	{"peak memory, MB", "%.0f", func(u usage) float64 { return float64(u.peak) / 1e6 }},
}

// cost prints what whole invocations cost.
func (b *benchmark) cost(targets []target) error {
	b.header("Operator", "Figure", "Before", "Now", "Ratio")
	for _, t := range targets {
		p, err := b.measure(t, atExit)
		if err != nil {
			return err
		}
		name := t.name
		for _, f := range figures {
			b.row(name+" | "+f.name, f.format, f.of(p[0]), f.of(p[1]))
			name = ""
		}
	}
	return nil
}

// growth prints the cost of ten times the budget, and its ratio to that of the plain budget.
func (b *benchmark) growth() error {
	once, err := b.measure(large, atExit)
	if err != nil {
		return err
	}
	ten, err := b.measure(tenfold, atExit)
	if err != nil {
		return err
	}
	b.header("Ten times the budget", "Before", "Growth", "Now", "Growth")
	for _, f := range figures {
		before, now := f.of(ten[0]), f.of(ten[1])
		fmt.Fprintf(b.out, "| %s | "+f.format+" | %.2f | "+f.format+" | %.2f |\n", f.name, before, before/f.of(once[0]), now, now/f.of(once[1]))
	}
	return nil
}
