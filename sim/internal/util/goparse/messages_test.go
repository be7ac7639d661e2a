package goparse

import (
	"go/token"
	"strings"
	"testing"
)

func TestAnErrorNamesTheCauseAndNotItsConsequence(t *testing.T) {
	_, err := File(token.NewFileSet(), "a.go", []byte("package\n"))
	if err == nil || !strings.Contains(err.Error(), "expected 'IDENT'") {
		t.Errorf("expected an error about the missing name, found %v", err)
	}
}
