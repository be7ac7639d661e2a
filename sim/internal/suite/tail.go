package suite

import "bytes"

// A Tail keeps the last lines of a test binary's output.
type Tail struct{ text []byte }

const maxTail = 4 << 10

func (t *Tail) Write(p []byte) (int, error) {
	t.text = append(t.text, p...)
	t.text = t.text[max(len(t.text)-maxTail, 0):]
	return len(p), nil
}

func (t *Tail) String() string {
	if _, whole, _ := bytes.Cut(t.text, []byte("\n")); len(t.text) == maxTail && len(whole) > 0 {
		return string(whole)
	}
	return string(t.text)
}
