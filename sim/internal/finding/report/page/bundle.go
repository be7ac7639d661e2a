package page

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/record"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A bundle holds the timeline records of one scenario's runs, one for each variant. The runs share
// most steps and objects, so the bundle stores each distinct list element (row) once, and a run as
// a list of row numbers.
type bundle struct {
	Lanes []record.Lane     `json:"lanes"`
	Blobs []json.RawMessage `json:"blobs"`
	// Lists maps the name of each list of a record to its distinct rows.
	Lists map[string][]json.RawMessage `json:"lists"`
	Runs  map[int]*bundled             `json:"runs"`

	records []member
	lanes   map[record.Lane]int
	rows    map[row]int // the number of each distinct row
}

// A row is one element, as JSON, of one of a record's lists, such as its steps.
type row struct{ list, text string }

// A member is a run that has not been encoded into its bundle yet.
type member struct {
	run    int
	record *record.Record
	// objects may be nil.
	objects *overview.PageObjects
}

// bundled is one encoded run. It stores the row numbers of each list as ranges.
type bundled struct {
	End   float64          `json:"end"`
	Lists map[string][]int `json:"lists"`
	// Objects is nil for a run whose objects are known only from its steps.
	Objects *bundledObjects `json:"objects,omitempty"`
}

func newBundle() *bundle {
	return &bundle{
		Lanes: []record.Lane{}, Blobs: []json.RawMessage{}, Lists: map[string][]json.RawMessage{}, Runs: map[int]*bundled{},
		lanes: map[record.Lane]int{}, rows: map[row]int{},
	}
}

// sortBlobs collects the objects of all runs and sorts them by their JSON. That puts revisions of
// one object next to each other, which halves the compressed size. It returns the index of each
// blob.
func (b *bundle) sortBlobs() map[string]int {
	at := map[string]int{}
	for _, m := range b.records {
		for _, blob := range slices.Concat(m.record.Blobs, blobsOf(m.objects)) {
			at[string(blob)] = 0
		}
	}
	for i, text := range slices.Sorted(maps.Keys(at)) {
		at[text] = i
		b.Blobs = append(b.Blobs, json.RawMessage(text))
	}
	return at
}

// sortLanes collects and sorts the lanes (timeline rows) of all runs.
func (b *bundle) sortLanes() {
	for _, m := range b.records {
		for _, l := range m.record.Lanes {
			if _, known := b.lanes[l]; !known {
				b.lanes[l] = 0
				b.Lanes = append(b.Lanes, l)
			}
		}
	}
	slices.SortFunc(b.Lanes, record.CompareLanes)
	for i, l := range b.Lanes {
		b.lanes[l] = i
	}
}

// add encodes a run into the bundle. It does not modify the record.
func (b *bundle) add(m member, at map[string]int) error {
	r := m.record
	lanes, blobs := make([]int, len(r.Lanes)), make([]int, len(r.Blobs))
	for i, l := range r.Lanes {
		lanes[i] = b.lanes[l]
	}
	for i, blob := range r.Blobs {
		blobs[i] = at[string(blob)]
	}
	out := &bundled{End: r.End, Lists: map[string][]int{}, Objects: bundleObjects(m.objects, at)}
	b.Runs[m.run] = out
	for field, list := range reflect.ValueOf(*r.Renumbered(lanes, blobs)).Fields() {
		if list.Kind() != reflect.Slice || list.IsNil() {
			continue
		}
		name, numbers := field.Tag.Get("json"), make([]int, list.Len())
		for i := range numbers {
			text, err := json.Marshal(list.Index(i).Interface())
			if err != nil {
				return err
			}
			numbers[i] = b.number(name, text)
		}
		out.Lists[name] = ranges(numbers)
	}
	return nil
}

// number returns the index of a row among the distinct rows of its list, adding the row if it is
// new.
func (b *bundle) number(list string, text []byte) int {
	r := row{list, string(text)}
	n, known := b.rows[r]
	if !known {
		n = len(b.Lists[list])
		b.rows[r] = n
		b.Lists[list] = append(b.Lists[list], text)
	}
	return n
}

// ranges encodes each sequence of consecutive numbers as a pair: its offset from the end of the
// previous sequence, and its length.
func ranges(numbers []int) []int {
	all, next := []int{}, 0
	for i, n := range numbers {
		if i > 0 && n == next {
			all[len(all)-1]++
		} else {
			all = append(all, n-next, 1)
		}
		next = n + 1
	}
	return all
}

// pack returns the bundle in the form in which the page embeds it.
func (b *bundle) pack() (string, error) {
	b.sortLanes()
	at := b.sortBlobs()
	for _, m := range b.records {
		if err := b.add(m, at); err != nil {
			return "", err
		}
	}
	return compress(b)
}

// rowKey identifies a row of the matrix: one scenario in one file.
type rowKey struct{ controller, scenario, path string }

// bundling groups the timeline records of a page into one deduplicated bundle per scenario.
type bundling struct {
	at  map[rowKey]int
	all []*bundle
}

// add adds a run's record to its bundle and returns the bundle's index, or -1 if the run has no
// record.
func (b *bundling) add(i int, r Run) int {
	if r.Record == nil {
		return -1
	}
	key := rowKey{r.Controller, r.Scenario, r.Path}
	at, known := b.at[key]
	if !known {
		at = len(b.all)
		b.at[key] = at
		b.all = append(b.all, newBundle())
	}
	b.all[at].records = append(b.all[at].records, member{i, r.Record, r.Evidence.Objects()})
	return at
}

func (b *bundling) pack() ([]string, error) {
	all := make([]string, len(b.all))
	for i, one := range b.all {
		var err error
		if all[i], err = one.pack(); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// compress encodes a value for embedding in the page: as masked JSON, then gzip, then URL-safe base64,
// which needs no HTML escaping.
func compress(value any) (string, error) {
	var out bytes.Buffer
	z, err := gzip.NewWriterLevel(&out, gzip.BestCompression)
	if err != nil {
		return "", err
	}
	var text strings.Builder
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false) // the compressed text is never parsed as HTML
	if err := e.Encode(value); err != nil {
		return "", err
	}
	if _, err := io.WriteString(z, mask.Text(text.String())); err != nil {
		return "", err
	}
	if err := z.Close(); err != nil {
		return "", err
	}
	return base64.RawURLEncoding.EncodeToString(out.Bytes()), nil
}
