//go:build linux

package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// A benchmark measures binaries of vmreplay.
type benchmark struct {
	out io.Writer
	// binaries holds the earlier version, if there is one, and then the current version.
	binaries []string
	// generated is the folder of the generated operators.
	generated string
	// patience is the time after which an invocation is interrupted, or 0.
	patience time.Duration
	// starts holds the CPU time that an operator's process needs before it reaches main, by vmreplay's
	// binary and the operator's folder.
	starts map[[2]string]time.Duration
	whole  map[target][]measurement // the invocations that have run to their end
}

// A measurement is what one invocation has used, and what it has tested with that.
type measurement struct {
	usage
	work
}

// measure invokes each binary on a target. The operator is built beforehand.
func (b *benchmark) measure(t target, until end) (all []measurement, _ error) {
	if known, ok := b.whole[t]; ok && until == atExit {
		return known, nil
	}
	dir, err := b.folderOf(t)
	if err != nil {
		return nil, err
	}
	for _, binary := range b.binaries {
		args := slices.Concat([]string{binary}, strings.Fields("try --jobs 1 --upgrade-from none --format json --verbose "+t.flags))
		key := [2]string{binary, dir}
		if _, built := b.starts[key]; !built {
			if b.starts[key], err = build(dir, args); err != nil {
				return nil, err
			}
		}
		var m measurement
		if m.usage, err = observe(dir, args, until, b.patience); err == nil && until == atExit {
			m.work, err = workOf(m.report, m.log)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", t.name, err)
		}
		m.start = time.Duration(m.processes) * b.starts[key]
		all = append(all, m)
	}
	if until == atExit {
		b.whole[t] = all
	}
	return all, nil
}

// folderOf returns the folder of a target's operator. It generates the operator if necessary.
func (b *benchmark) folderOf(t target) (string, error) {
	if t.dir != "" {
		return t.dir, nil
	}
	s := t.shape
	dir := filepath.Join(b.generated, fmt.Sprintf("store-%d-%d-%s-%t", s.fields, s.crdBytes, s.poll, s.largeTemplate))
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	return dir, s.generate(dir)
}

// build lets try build the operator, and measures the start of its process.
func build(dir string, args []string) (time.Duration, error) {
	u, err := observe(dir, args, atOperator, 0)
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
