//go:build linux

package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

func (b *benchmark) line(cells ...string) { fmt.Fprintf(b.out, "| %s |\n", strings.Join(cells, " | ")) }

// header begins a table with some columns, which those of row follow.
func (b *benchmark) header(columns ...string) {
	if len(b.binaries) == 1 {
		columns = append(columns, "Now")
	} else {
		columns = append(columns, "Before", "Now", "Ratio")
	}
	fmt.Fprintln(b.out)
	b.line(columns...)
	fmt.Fprintf(b.out, "|%s\n", strings.Repeat("---|", len(columns)))
}

// row prints a figure of each binary, and the ratio if there are two.
func (b *benchmark) row(label, format string, values []float64) {
	cells := []string{label}
	for _, v := range values {
		cells = append(cells, fmt.Sprintf(format, v))
	}
	if len(values) == 2 && values[0] == 0 {
		cells = append(cells, "")
	} else if len(values) == 2 {
		cells = append(cells, fmt.Sprintf("%.2f", values[1]/values[0]))
	}
	b.line(cells...)
}

// A figure is a row of a table.
type figure struct {
	name, format string
	of           func(measurement) float64
}

func (f figure) values(measurements []measurement) (all []float64) {
	for _, m := range measurements {
		all = append(all, f.of(m))
	}
	return all
}

var (
	totalCPU      = figure{"total CPU seconds", "%.1f", func(m measurement) float64 { return m.total().Seconds() }}
	peakMemory    = figure{"peak memory, MB", "%.0f", func(m measurement) float64 { return float64(m.peak) / 1e6 }}
	fieldsChanged = figure{"fields changed", "%.0f", func(m measurement) float64 { return float64(m.fieldsChanged) }}
	historiesRun  = figure{"histories", "%.0f", func(m measurement) float64 { return float64(m.histories) }}
)

// costFigures are the rows that cost prints for each target.
var costFigures = []figure{
	fieldsChanged,
	historiesRun,
	{"histories per CPU minute", "%.1f", func(m measurement) float64 { return float64(m.histories) / m.total().Minutes() }},
	totalCPU,
	{"of these, the go command", "%.1f", func(m measurement) float64 { return m.tools.Seconds() }},
	{"operator's processes", "%.0f", func(m measurement) float64 { return float64(m.processes) }},
	{"total CPU / the operator's own", "%.2f", func(m measurement) float64 { return float64(m.total()) / float64(m.operator) }},
	{"process start, % of total CPU", "%.0f", func(m measurement) float64 { return 100 * float64(m.start) / float64(m.total()) }},
	peakMemory,
}

// mistakes prints the CPU time until the first finding for each planted mistake.
func (b *benchmark) mistakes() error {
	b.header("CPU seconds until it is found")
	sums := make([]float64, len(b.binaries))
	var missed error
	for _, t := range mistakes() {
		all, err := b.measure(t, atFinding)
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(all, func(m measurement) bool { return !m.found }); i >= 0 {
			missed = errors.Join(missed, fmt.Errorf("%s: expected a finding with %s, but %s has none", t.name, t.flags, b.binaries[i]))
			continue
		}
		b.row("`"+t.name+"`", totalCPU.format, totalCPU.values(all))
		for i, m := range all {
			sums[i] += totalCPU.of(m)
		}
	}
	b.row("all", totalCPU.format, sums)
	return missed
}

// cost prints what whole invocations test, and what they cost.
func (b *benchmark) cost(targets []target) error {
	b.header("Operator", "Figure")
	for _, t := range targets {
		all, err := b.measure(t, atExit)
		if err != nil {
			return err
		}
		name := t.name
		for _, f := range costFigures {
			b.row(name+" | "+f.name, f.format, f.values(all))
			name = ""
		}
	}
	return nil
}

// growth prints the figures of the plain operator, and the factors by which each tenfold target multiplies them. The
// fields and histories show whether a small factor of the CPU time comes from less work.
func (b *benchmark) growth() error {
	once, err := b.measure(plain, atExit)
	if err != nil {
		return err
	}
	b.header("Growth", "Figure")
	figures := []figure{totalCPU, peakMemory, fieldsChanged, historiesRun}
	name := plain.name
	for _, f := range figures {
		b.row(name+" | "+f.name, f.format, f.values(once))
		name = ""
	}
	for _, t := range tenfold {
		ten, err := b.measure(t, atExit)
		if err != nil {
			return err
		}
		name := "ten times the " + t.name
		for _, f := range figures {
			factors := f.values(ten)
			for i := range factors {
				factors[i] /= f.of(once[i])
			}
			b.row(name+" | "+f.name, "× %.2f", factors)
			name = ""
		}
	}
	return nil
}
