package shard

import (
	"bytes"
	"compress/flate"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func header(index int) *Header {
	return &Header{
		Index: index, Count: 2, SearchFlags: SearchFlags{Seed: 1, Budget: 10, Histories: -1},
		Identity: Identity{Version: "v1.0.0", Platform: "linux/amd64", Commit: "abc", Code: "1", Inputs: "2"},
	}
}

func key(i int) RunKey { return KeyOf(fmt.Append(nil, i)) }

func value(i int) []byte { return fmt.Append(nil, "the result of run ", i) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("want an error with %q, got %v", text, err)
	}
}

// run adds those of three values to a shard's journal that it lacks. It returns the path, and how many it added.
func run(t *testing.T, dir string, h *Header, finish bool) (path string, added int) {
	t.Helper()
	j, err := Open(dir, h)
	must(t, err)
	for i := 10 * h.Index; i < 10*h.Index+3; i++ {
		if j.Get(key(i)) == nil {
			must(t, j.Put(key(i), value(i)))
			added++
		}
		if got := j.Get(key(i)); !bytes.Equal(got, value(i)) {
			t.Fatalf("want %q, got %q", value(i), got)
		}
	}
	must(t, j.Close(finish))
	return j.Path(), added
}

func TestShardsOfAnEarlierVersionMustBeAboutTheSameSource(t *testing.T) {
	own := Identity{Version: "v1.1.0", Platform: "linux/amd64", Commit: "abc", Source: "1", Code: "2", Inputs: "3"}
	for name, test := range map[string]struct {
		earlier           Identity
		compared, refusal string
	}{
		"another platform and other generated inputs": {earlier: Identity{Platform: "plan9/arm", Commit: "abc", Inputs: "4"}, compared: "the commit abc"},

		"no commit":          {earlier: Identity{Source: "1"}, compared: "Go files with the hash 1"},
		"nothing to compare": {},
		"another commit":     {earlier: Identity{Commit: "def", Source: "1"}, refusal: "expected the commit abc, found def"},
		"an edited file":     {earlier: Identity{Commit: "abc", Source: "9"}, refusal: "expected Go files with the hash 1, found 9"},
		"another bundle":     {earlier: Identity{Commit: "abc", Code: "9"}, refusal: "expected source code and a Go version with the hash 2, found 9"},
		"a later version":    {earlier: Identity{Version: "v1.2.0", Commit: "abc"}, refusal: "or an earlier one, found v1.2.0"},
	} {
		t.Run(name, func(t *testing.T) {
			compared, err := own.AcceptsEarlier(&test.earlier)
			if test.refusal != "" {
				wantError(t, err, test.refusal)
			} else if got := strings.Join(compared, ", "); err != nil || got != test.compared {
				t.Errorf("want %q compared, got %q, %v", test.compared, got, err)
			}
		})
	}
}

func TestJournalSurvivesACutOrADamagedByteAnywhere(t *testing.T) {
	dir := t.TempDir()
	path, _ := run(t, dir, header(1), true)
	other, _ := run(t, dir, header(2), true)
	whole, err := os.ReadFile(path)
	must(t, err)
	for at := len(magic); at < len(whole); at += 7 {
		flipped := bytes.Clone(whole)
		flipped[at] ^= 1
		for _, broken := range [][]byte{whole[:at], flipped} {
			must(t, os.WriteFile(path, broken, 0o644))
			_, err := OpenSet([]string{path, other})
			wantError(t, err, path)
			if _, added := run(t, dir, header(1), true); at > len(whole)-recordHead && added > 0 {
				t.Errorf("at byte %d: want all values kept, got %d made again", at, added)
			}
			if repaired, _ := os.ReadFile(path); !bytes.Equal(repaired, whole) {
				t.Fatalf("at byte %d: want the undisturbed journal, got another", at)
			}
		}
	}
}

func TestOnlyTheInputsOfARunOpenItsResult(t *testing.T) {
	path, _ := run(t, t.TempDir(), header(1), true)
	whole, err := os.ReadFile(path)
	must(t, err)
	if own := key(10); bytes.Contains(whole, own[:]) {
		t.Error("the journal has the key of a result")
	}
	var readable []byte
	for at := range whole {
		text, _ := io.ReadAll(flate.NewReader(bytes.NewReader(whole[at:])))
		readable = append(readable, text...)
	}
	if !bytes.Contains(readable, []byte("v1.0.0")) || bytes.Contains(readable, value(10)) {
		t.Errorf("want the header readable and no result, got %q", readable)
	}
}

// A fullDisk writes half of what it is given.
type fullDisk struct{ io.Writer }

func (d fullDisk) Write(data []byte) (int, error) {
	n, _ := d.Writer.Write(data[:len(data)/2])
	return n, syscall.ENOSPC
}

func TestFullDiskLeavesAShardUnfinished(t *testing.T) {
	dir := t.TempDir()
	run(t, dir, header(1), false)
	j, err := Open(dir, header(1))
	must(t, err)
	j.out = fullDisk{j.out}
	if err := j.Put(key(99), value(99)); !errors.Is(err, syscall.ENOSPC) || j.Get(key(99)) != nil {
		t.Errorf("want the disk's error and no value, got %v", err)
	}
	j.out = j.file
	wantError(t, j.Close(true), "the same command continues it")
	_, err = OpenSet([]string{j.Path()})
	wantError(t, err, "shard 1/2 has not finished")
	if _, added := run(t, dir, header(1), true); added != 0 {
		t.Errorf("want all values kept, got %d made again", added)
	}
}

func TestShardsOfDifferentSearchesAreRefused(t *testing.T) {
	for want, change := range map[string]func(*Header){
		"expected --seed 1, found 2":                           func(h *Header) { h.Seed = 2 },
		"expected --budget 10, found 20":                       func(h *Header) { h.Budget = 20 },
		"expected --histories by default, found 0":             func(h *Header) { h.Histories = 0 },
		`expected the flags {}, found {"kinds":["A"]}`:         func(h *Header) { h.Choice.Kinds = []string{"A"} },
		"expected vmreplay v1.0.0, found v1.1.0":               func(h *Header) { h.Version = "v1.1.0" },
		"expected the platform linux/amd64, found linux/arm64": func(h *Header) { h.Platform = "linux/arm64" },
		"expected the commit abc, found def":                   func(h *Header) { h.Commit = "def" },
		"expected source code":                                 func(h *Header) { h.Code = "3" },
		"expected CRDs":                                        func(h *Header) { h.Inputs = "3" },
	} {
		dir, second := t.TempDir(), header(2)
		change(second)
		a, _ := run(t, dir, header(1), true)
		b, _ := run(t, dir, second, true)
		_, err := OpenSet([]string{a, b})
		wantError(t, err, b+" belongs to another search than "+a+": "+want)
		_, err = Open(dir, header(2))
		wantError(t, err, b+" belongs to another search")
	}
}

func TestSetNeedsEachShardOnce(t *testing.T) {
	dir, withoutGit := t.TempDir(), header(2)
	a, _ := run(t, filepath.Join(dir, "a"), header(1), true)
	_, err := OpenSet([]string{a})
	wantError(t, err, "expected 2 shards, found 1: missing 2/2")
	withoutGit.Commit = ""
	run(t, filepath.Join(dir, "b"), withoutGit, true)
	found, err := Find([]string{dir})
	must(t, err)
	set, err := OpenSet(found)
	must(t, err)
	defer set.Close()
	if !bytes.Equal(set.Get(key(10)), value(10)) || !bytes.Equal(set.Get(key(22)), value(22)) || set.Get(key(5)) != nil {
		t.Error("want exactly the values of both shards")
	}
	again, _ := run(t, t.TempDir(), header(1), true)
	_, err = OpenSet(append(found, again))
	wantError(t, err, "shard 1/2 is given twice")
	other := header(3)
	other.Count = 3
	third, _ := run(t, t.TempDir(), other, true)
	_, err = OpenSet(append(found, third))
	wantError(t, err, "expected a shard count of 2, found 3")
	_, err = Find([]string{t.TempDir()})
	wantError(t, err, "found none")
	_, err = OpenSet([]string{"shard_test.go"})
	wantError(t, err, "found another file")
}

func TestOnlyOneProcessRunsAShard(t *testing.T) {
	dir := t.TempDir()
	j, err := Open(dir, header(1))
	must(t, err)
	defer j.Close(false)
	_, err = Open(dir, header(1))
	wantError(t, err, "another process is running shard 1/2")
}

func TestEncodingKeepsEverything(t *testing.T) {
	traceIn := func(temp string) *engine.Trace {
		pod := &revision{engine.Ref{Kind: "Pod", Name: "a"}, 7, map[string]any{
			"int": int64(-1), "float": 1.0, "list": []any{true, false, nil, "a"}, "empty": map[string]any{}, "none": []any(nil),
		}}
		return &engine.Trace{Hash: 1 << 63, End: -time.Second, Given: []engine.Change{}, Notes: []engine.Note{{Text: "/tmp/" + temp + "/a.yaml"}}, Steps: []engine.Step{
			{Changes: []engine.Change{{After: pod}}, Exchange: &engine.Exchange{Body: []byte{0, 255}}},
			{Revision: pod},
		}}
	}
	data, err := Encode(traceIn("try1"), "try1")
	must(t, err)
	var got engine.Trace
	must(t, Decode(data, &got, "try2"))
	if !reflect.DeepEqual(&got, traceIn("try2")) || got.Steps[1].Revision != got.Steps[0].Changes[0].After {
		t.Errorf("want %+v, got %+v", traceIn("try2"), got)
	}
	for n := range data {
		if Decode(data[:n], &engine.Trace{}, "") == nil {
			t.Errorf("want an error for the first %d bytes", n)
		}
	}
}

func TestEncodingRefusesToLoseSomething(t *testing.T) {
	for _, lossy := range []any{&struct{ hidden int }{1}, &struct{ F func() }{func() {}}, &struct{ V any }{int32(1)}, &struct{ E error }{io.EOF}} {
		_, err := Encode(lossy, "")
		wantError(t, err, "cannot record")
	}
}
