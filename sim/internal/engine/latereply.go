package engine

import "time"

// ReplyLater executes a write now and sends its response after the given delay, so that the write's watch
// events can reach the process first. Any other decision runs as if there were no fault.
func (d *Decision) ReplyLater(after time.Duration) Outcome {
	r, ok := d.apiRequest()
	if !ok || !IsWrite(r.info.Verb) {
		return d.Run()
	}
	latency := &d.engine.cfg.Latency
	latency.Answer += after
	defer func() { latency.Answer -= after }() // also if the write waits for a webhook and is retried
	d.Applied(after)
	return r.run()
}
