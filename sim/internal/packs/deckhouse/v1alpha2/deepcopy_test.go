package v1alpha2

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// TestDeepCopy sets every field of an object, then checks that its copy is equal and shares no
// memory with it. It catches a new field that DeepCopyInto misses.
func TestDeepCopy(t *testing.T) {
	for _, object := range []runtime.Object{&VirtualMachine{}, &VirtualMachineClass{}, &VirtualMachineList{}, &VirtualMachineClassList{}} {
		t.Run(fmt.Sprintf("%T", object), func(t *testing.T) {
			fill(reflect.ValueOf(object).Elem())
			other := object.DeepCopyObject()
			if diff := cmp.Diff(object, other); diff != "" {
				t.Errorf("the copy differs (-original +copy):\n%s", diff)
			}
			shares(t, "", reflect.ValueOf(object), reflect.ValueOf(other))
		})
	}
}

// fill sets every settable field to a non-zero value.
func fill(v reflect.Value) {
	switch v.Interface().(type) {
	case metav1.Time:
		v.Set(reflect.ValueOf(metav1.Unix(1, 0)))
		return
	case resource.Quantity:
		v.Set(reflect.ValueOf(resource.MustParse("0.1e-20"))) // a value that Quantity stores behind a pointer
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.ValueOf("key").Convert(v.Type().Key()), reflect.Zero(v.Type().Elem()))
	case reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i))
		}
	case reflect.String:
		v.SetString("text")
	case reflect.Int, reflect.Int32, reflect.Int64:
		v.SetInt(1)
	case reflect.Bool:
		v.SetBool(true)
	}
}

func shares(t *testing.T, path string, a, b reflect.Value) {
	t.Helper()
	if _, is := a.Interface().(metav1.Time); is {
		return // copies of a time share the pointer to its time zone, which is harmless
	}
	switch a.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		if a.Pointer() == b.Pointer() {
			t.Errorf("%s is the same memory in both", path)
			return
		}
	}
	switch a.Kind() {
	case reflect.Pointer:
		shares(t, path, a.Elem(), b.Elem())
	case reflect.Slice:
		shares(t, path+"[0]", a.Index(0), b.Index(0))
	case reflect.Struct:
		for i := range a.NumField() {
			if f := a.Type().Field(i); f.IsExported() {
				shares(t, path+"."+f.Name, a.Field(i), b.Field(i))
			}
		}
	}
}
