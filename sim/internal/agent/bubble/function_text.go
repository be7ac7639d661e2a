package bubble

import (
	"fmt"
	"path"
	"reflect"
	"strconv"
	"strings"
	"unicode"
)

// Limits of the text that a trace holds of a replaced function's arguments and results.
const (
	maxSubject  = 80
	maxElements = 16
	maxNesting  = 3
)

// subjectOf returns what a call is about, for the name of its decision point: the first Kubernetes object among the
// arguments, or else the first string.
func subjectOf(args []any) (subject string) {
	for _, arg := range args {
		if key := objectKey(arg); key != "" {
			return key
		}
		if v := reflect.ValueOf(arg); subject == "" && v.Kind() == reflect.String {
			subject = v.String()
		}
	}
	return strings.Map(func(r rune) rune {
		if r == '?' || r == '#' || unicode.IsSpace(r) || !unicode.IsPrint(r) { // these separate the parts of a name
			return '_'
		}
		return r
	}, fmt.Sprintf("%.*s", maxSubject, subject))
}

// objectKey returns "namespace/name" for a Kubernetes object, and "" for any other value.
func objectKey(value any) string {
	defer func() { _ = recover() }() // the value is, or embeds, a nil pointer
	if o, is := value.(interface {
		GetNamespace() string
		GetName() string
	}); is {
		return path.Join(o.GetNamespace(), o.GetName())
	}
	return ""
}

// describeAll formats the arguments of a call. The text also orders calls that arrive together.
func describeAll(values []any) []byte {
	texts := make([]string, len(values))
	for i, value := range values {
		if err, is := value.(error); is {
			texts[i] = fmt.Sprintf("%.200q", err)
		} else {
			texts[i] = describe(reflect.ValueOf(value), maxNesting)
		}
	}
	return []byte("(" + strings.Join(texts, ", ") + ")")
}

func describeResults(pointers []any) []byte {
	values := make([]any, len(pointers))
	for i, pointer := range pointers {
		values[i] = reflect.ValueOf(pointer).Elem().Interface()
	}
	return describeAll(values)
}

// describe formats the plain data in a value. It follows no pointer and ranges over no map, because an argument may be
// a client with a large cache that other goroutines use.
func describe(v reflect.Value, nesting int) string {
	if !v.IsValid() || v.Kind() == reflect.Pointer && v.IsNil() {
		return "nil"
	}
	if key := objectKey(v.Interface()); key != "" {
		return key
	}
	var parts []string
	switch kind := v.Kind(); {
	case kind == reflect.String:
		return fmt.Sprintf("%.200q", v.String())
	case kind == reflect.Bool:
		return strconv.FormatBool(v.Bool())
	case v.CanInt():
		return strconv.FormatInt(v.Int(), 10)
	case v.CanUint() && kind != reflect.Uintptr:
		return strconv.FormatUint(v.Uint(), 10)
	case v.CanFloat():
		return fmt.Sprint(v.Float())
	case nesting > 0 && (kind == reflect.Slice || kind == reflect.Array):
		for i := range min(v.Len(), maxElements) {
			parts = append(parts, describe(v.Index(i), nesting-1))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case nesting > 0 && kind == reflect.Struct:
		for i := range min(v.NumField(), maxElements) {
			if field := v.Type().Field(i); field.IsExported() {
				parts = append(parts, field.Name+": "+describe(v.Field(i), nesting-1))
			}
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return v.Type().String()
}
