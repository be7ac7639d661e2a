package standin

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/client-go/rest"
)

// A Definition is a stand-in that stories can name. Define makes one.
type Definition struct {
	Name    string // in stories: "scheduler"
	Process string // in decision points: "kube-scheduler"
	Stage   Stage
	// Brings are the stand-ins without which it has nothing to do: who names it has them, too.
	Brings []string
	// Settings are what a story may choose about it.
	Settings []Setting
	// Start starts it in a cluster. Settings that are not its own are left to others.
	Start func(s *Site, settings map[string]string) (Process, error)
	// Run is one process of a real program (see Program); nil for a stand-in.
	Run func(ctx context.Context, config *rest.Config, seed uint64) error
}

// A Stage is when a stand-in starts. Those of one stage start in the order in
// which they are listed.
type Stage int

// The stages, in their order.
const (
	Network      Stage = iota // what pods on nodes wait for
	Node                      // what runs pods
	ControlPlane              // what decides about objects
	Collector                 // what tidies up after all others
)

// Crashes says whether the process can be killed: not if it is the memory of what
// runs on the nodes.
func (d *Definition) Crashes() bool { return d.Stage >= ControlPlane }

// A Process is a stand-in that runs.
type Process interface{ Stop() }

// A Site is the cluster that stand-ins start in: its gate and API server, and what
// those that started before offer without the API, as parts of one node do.
type Site struct {
	Host
	offers []any
}

// Offer lets stand-ins that start later find something by its type.
func (s *Site) Offer(v any) { s.offers = append(s.offers, v) }

// Offered finds what was offered last and is a T; the zero value if nothing is.
func Offered[T any](s *Site) T {
	for _, v := range slices.Backward(s.offers) {
		if found, ok := v.(T); ok {
			return found
		}
	}
	var none T
	return none
}

// A Setting is something about the cluster that a story may choose.
type Setting struct {
	Key     string // "scheduler.latency"
	Default string // as a story would write it: "5ms"
	About   string // in one line, for the reference of the language
	// Pace says that it is how long the stand-in thinks about an event: a real program in its place gets that time.
	Pace bool
	// Check says what is wrong with a value, or nil.
	Check func(value string) error
}

// Settings are the fields of a struct that a story may choose, with their defaults:
// those with the tags setting, which is the key, and about, which says what it is. A
// bool may have words for false and for true, as "fork,stock", and a duration something
// that it has to be below, or pace:"true".
func Settings(defaults any) []Setting {
	var all []Setting
	for field, value := range reflect.ValueOf(defaults).Fields() {
		if key, is := field.Tag.Lookup("setting"); is {
			all = append(all, Setting{Key: key, Default: format(field, value), About: description(field), Pace: field.Tag.Get("pace") == "true", Check: func(text string) error {
				_, err := parse(field, text)
				return err
			}})
		}
	}
	return all
}

// Define completes a definition by how the stand-in starts with its options, and what
// these are by default.
func Define[O any](d Definition, defaults O, start func(*Site, O) (Process, error)) Definition {
	d.Settings = Settings(defaults)
	d.Start = func(s *Site, settings map[string]string) (Process, error) {
		chosen := defaults
		for field, value := range reflect.ValueOf(&chosen).Elem().Fields() {
			key := field.Tag.Get("setting")
			text, given := settings[key]
			if !given {
				continue
			}
			v, err := parse(field, text)
			if err != nil {
				return nil, fmt.Errorf("setting %s: %w", key, err)
			}
			value.Set(reflect.ValueOf(v))
		}
		return start(s, chosen)
	}
	return d
}

// parse reads a value as a story writes it.
func parse(field reflect.StructField, text string) (any, error) {
	switch field.Type {
	case reflect.TypeFor[time.Duration]():
		d, err := time.ParseDuration(text)
		limit, _ := time.ParseDuration(field.Tag.Get("below")) // 0 for none
		switch {
		case err != nil || d < 0:
			return nil, fmt.Errorf("want a duration of at least 0 such as 500ms or 2s, found %q", text)
		case limit > 0 && d >= limit:
			return nil, fmt.Errorf("want a duration of less than %s, found %q", limit, text)
		}
		return d, nil
	case reflect.TypeFor[int]():
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 {
			return nil, fmt.Errorf("want a whole number of at least 1, found %q", text)
		}
		return n, nil
	}
	off, on := boolNames(field)
	if text != off && text != on {
		return nil, fmt.Errorf("want %s or %s, found %q", off, on, text)
	}
	return text == on, nil
}

// show writes a value as parse takes it.
func format(field reflect.StructField, value reflect.Value) string {
	if off, on := boolNames(field); value.Kind() == reflect.Bool {
		return map[bool]string{false: off, true: on}[value.Bool()]
	}
	return fmt.Sprint(value.Interface())
}

func description(field reflect.StructField) string {
	text := field.Tag.Get("about")
	if _, own := field.Tag.Lookup("words"); own {
		off, on := boolNames(field)
		return fmt.Sprintf("%s or %s: %s", off, on, text)
	}
	return text
}

// words are what false and true are called.
func boolNames(field reflect.StructField) (off, on string) {
	off, on, _ = strings.Cut(cmp.Or(field.Tag.Get("words"), "false,true"), ",")
	return off, on
}
