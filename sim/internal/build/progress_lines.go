package build

import (
	"fmt"
	"io"
	"time"
)

// lineEvery is the interval between two lines of a LineMeter.
const lineEvery = 15 * time.Second

// A LineMeter receives the messages of a builder, and shows the progress of a build in whole lines. It suits a stream
// that tests write to as well, where a bar cannot be redrawn.
type LineMeter struct{ io.Writer }

// MeterBuild implements packageMeter.
func (m LineMeter) MeterBuild() (every time.Duration, show func(done, total int), end func()) {
	began := time.Now()
	show = func(done, total int) {
		fmt.Fprintf(m, "building: %d of %d packages, %s\n", done, total, time.Since(began).Round(time.Second))
	}
	return lineEvery, show, func() {}
}

// duringTests returns the progress for a go command that also runs tests.
func (p progress) duringTests() progress {
	if _, hasMeter := p.messages.(packageMeter); hasMeter {
		p.messages = LineMeter{p.messages}
	}
	p.runsTests = true
	return p
}
