package controllers

import (
	"fmt"
	"reflect"
)

// fieldOf returns the address of the only field of type T in a struct of Kubernetes, given a pointer
// to the struct. It is for an unexported dependency that the constructor has no parameter for.
func fieldOf[T any](object any) (*T, error) {
	value := reflect.ValueOf(object).Elem()
	expected := reflect.TypeFor[T]()
	var found []*T
	for _, field := range reflect.VisibleFields(value.Type()) {
		if field.Type == expected {
			address := value.FieldByIndex(field.Index).Addr().UnsafePointer()
			found = append(found, (*T)(address))
		}
	}
	if len(found) != 1 {
		return nil, fmt.Errorf("expected one field of type %s in %T, found %d: adapt sim/cluster/controllers to this version of Kubernetes", expected, object, len(found))
	}
	return found[0], nil
}
