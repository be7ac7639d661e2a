package controllers

import (
	"fmt"
	"reflect"
)

// fieldsOf returns the addresses of the fields of type T in a struct of Kubernetes, given a pointer
// to the struct. It is for unexported dependencies that the constructor has no parameter for.
func fieldsOf[T any](object any) []*T {
	value := reflect.ValueOf(object).Elem()
	var found []*T
	for _, field := range reflect.VisibleFields(value.Type()) {
		if field.Type == reflect.TypeFor[T]() {
			address := value.FieldByIndex(field.Index).Addr().UnsafePointer()
			found = append(found, (*T)(address))
		}
	}
	return found
}

// fieldOf is fieldsOf for a struct that must have exactly one field of type T.
func fieldOf[T any](object any) (*T, error) {
	found := fieldsOf[T](object)
	if len(found) != 1 {
		return nil, unexpectedFields[T](object, len(found))
	}
	return found[0], nil
}

func unexpectedFields[T any](object any, found int) error {
	return fmt.Errorf("expected one field of type %s in %T, found %d: adapt sim/internal/cluster/controllers to this version of Kubernetes", reflect.TypeFor[T](), object, found)
}
