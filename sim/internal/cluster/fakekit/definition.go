package fakekit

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

	"github.com/vmreplay/vmreplay/sim/internal/cluster/setting"
)

// A Definition describes a fake (a simulated cluster component) that scenarios can name. Use Define
// to create one.
type Definition struct {
	Name    string // name in scenarios: "scheduler"
	Process string // process name in traces and fault schedules: "kube-scheduler"
	Stage   Stage
	// Brings lists the fakes that this one depends on. Naming this fake in a scenario starts them
	// too.
	Brings []string
	// Defaults are objects that the fake needs. A scenario that has objects of the same kind replaces them.
	Defaults []map[string]any
	// Logs has an example of each line that the fake logs in place of the real component.
	Logs []string
	// Settings lists what a scenario can configure.
	Settings []Setting
	// Start starts the fake. It ignores the settings of other fakes.
	Start func(s *Site, settings map[string]string) (Process, error)
	// Run runs one process of a component that is real code, such as a Kubernetes controller (see
	// Program). It is nil for a fake.
	Run func(ctx context.Context, config *rest.Config, seed uint64) error
}

// A Stage is a startup phase, which determines when a fake component starts. Fakes of the same
// phase start in the order in which they are listed.
type Stage int

// The startup phases, in order.
const (
	Network      Stage = iota // network components, which pods wait for
	Node                      // components that run pods
	ControlPlane              // schedulers and controllers
	Collector                 // garbage collectors
)

// Crashes reports whether the process can be killed. Network and node fakes cannot, because they
// hold the only record of what runs on the nodes.
func (d *Definition) Crashes() bool { return d.Stage >= ControlPlane }

// A Process is a running fake.
type Process interface{ Stop() }

// A Site is the environment in which fake components start: the simulation engine, the API server,
// and the values that earlier fakes have shared through Offer. Those values model communication
// that bypasses the API, as between components of one node.
type Site struct {
	Host
	offers []any
}

// Offer makes a value available, by its type, to fakes that start later.
func (s *Site) Offer(v any) { s.offers = append(s.offers, v) }

// Offered returns the value of type T that a fake most recently shared through Site.Offer, or the
// zero value.
func Offered[T any](s *Site) T {
	for _, v := range slices.Backward(s.offers) {
		if found, ok := v.(T); ok {
			return found
		}
	}
	var none T
	return none
}

// A Setting is a cluster parameter that a scenario can set. It has a Key, a Default, a line About it, and a function to
// Check a value. Pace is set if the setting is the fake's processing time per event.
type Setting = setting.Parameter

// Settings derives settings and their defaults from the tagged fields of a struct. The tag
// "setting" holds the key, and "about" the description. A bool can name its false and true values,
// as in words:"fork,stock". A duration can have an upper bound, as in below:"20s", or pace:"true".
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

// Define completes a Definition. It derives the Settings from the tagged fields of the struct
// "defaults", and adds a Start function that parses them and calls start.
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

// parse parses a setting's value in scenario syntax.
func parse(field reflect.StructField, text string) (any, error) {
	switch field.Type {
	case reflect.TypeFor[time.Duration]():
		d, err := time.ParseDuration(text)
		limit, _ := time.ParseDuration(field.Tag.Get("below")) // 0 means no limit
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

// format is the inverse of parse.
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

// boolNames returns the names of a setting's false and true values.
func boolNames(field reflect.StructField) (off, on string) {
	off, on, _ = strings.Cut(cmp.Or(field.Tag.Get("words"), "false,true"), ",")
	return off, on
}
