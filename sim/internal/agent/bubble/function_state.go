package bubble

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/tracing"
)

// A fakeVariable is a package-level variable in a file of fakes.
type fakeVariable struct {
	// name is unique in the program, and at is the file and line of the declaration.
	name, at string
	value    reflect.Value
	// initial is the JSON of the value with which every run begins.
	initial string
	// unfit says why the variable cannot be kept, or is nil.
	unfit error
}

// stateVariables hold the state of the fakes, and podVariables receive the pods. Package initialization fills both.
var stateVariables, podVariables []*fakeVariable

// AddFakeVariable registers the variable that pointer points to. Errors and functions are no state.
func AddFakeVariable(name, at string, pointer any, holdsPods bool) {
	v := &fakeVariable{name: name, at: at, value: reflect.ValueOf(pointer).Elem()}
	_, isError := pointer.(*error)
	switch {
	case holdsPods:
		podVariables = append(podVariables, v)
	case !isError && v.value.Kind() != reflect.Func:
		v.initial, v.unfit = v.encode()
		if field := hiddenField(v.value.Type(), nil); field != "" {
			v.unfit = fmt.Errorf("%s: expected exported fields in the state %s, found %s: the state is kept as JSON, so begin that name with a capital letter", at, name, field)
		}
		stateVariables = append(stateVariables, v)
	}
}

// hiddenField returns the name of a field that the program's own code declares in t and that JSON would drop,
// or "". outer holds the types that contain t.
func hiddenField(t reflect.Type, outer []reflect.Type) string {
	if slices.Contains(outer, t) || reflect.PointerTo(t).Implements(reflect.TypeFor[json.Marshaler]()) {
		return ""
	}
	outer = append(outer, t)
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return hiddenField(t.Elem(), outer)
	case reflect.Struct:
		for i := range t.NumField() {
			field := t.Field(i)
			if field.IsExported() || field.Anonymous {
				if found := hiddenField(field.Type, outer); found != "" {
					return found
				}
			} else if tracing.IsOwnPackage(field.PkgPath) {
				return field.Name
			}
		}
	}
	return ""
}

func (v *fakeVariable) encode() (string, error) {
	text, err := json.Marshal(v.value.Addr().Interface())
	if err == nil && len(text) > protocol.MaxReply {
		err = fmt.Errorf("it is larger than %d MiB", protocol.MaxReply>>20)
	}
	if err != nil {
		return "", fmt.Errorf("%s: expected state that can be kept as JSON in %s: %w", v.at, v.name, err)
	}
	return string(text), nil
}

// loadVariables sets the state. It decodes the state for every call, so a fake behaves the same whether or not the
// process has restarted, and the operator cannot change the state through a slice that a fake has returned.
func loadVariables(saved map[string]string) error {
	for _, v := range stateVariables {
		if v.unfit != nil {
			return v.unfit
		}
		v.value.SetZero()
		if err := json.Unmarshal([]byte(cmp.Or(saved[v.name], v.initial)), v.value.Addr().Interface()); err != nil {
			return fmt.Errorf("%s: expected state that can be read from JSON in %s: %w", v.at, v.name, err)
		}
	}
	return nil
}

// saveVariables returns the state after a call. It keeps the entries of before that belong to other programs.
func saveVariables(before map[string]string) (_ map[string]string, err error) {
	saved := map[string]string{}
	maps.Copy(saved, before)
	for _, v := range stateVariables {
		if saved[v.name], err = v.encode(); err != nil {
			return nil, err
		}
	}
	return saved, nil
}

// loadPods gives each of podVariables a new list, which the fake may sort or filter in place. list is empty if
// the pods have not changed.
func (f *fakeCalls) loadPods(list []byte) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(list) > 0 {
		f.pods, f.podsDigest = nil, protocol.DigestOf(list)
		for _, v := range podVariables {
			decoded := reflect.New(v.value.Type())
			if err := json.Unmarshal(list, decoded.Interface()); err != nil || v.value.Kind() != reflect.Slice {
				return fmt.Errorf("%s: expected a slice of pods for //vmreplay:pods, such as []corev1.Pod, found %s", v.at, v.value.Type())
			}
			f.pods = append(f.pods, decoded.Elem())
		}
	}
	for i, pods := range f.pods {
		podVariables[i].value.Set(reflect.AppendSlice(reflect.Zero(pods.Type()), pods))
	}
	return nil
}
