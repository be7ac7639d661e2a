//go:build linux

package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
)

func TestShapeHasItsFieldsAndSize(t *testing.T) {
	s, dir := shape{fields: 600, crdBytes: 2e6}, t.TempDir()
	if err := s.generate(dir); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(dir, "cmd", "main.go")); err != nil {
		t.Error(err)
	}
	text, err := os.ReadFile(filepath.Join(dir, "config", "crd", "stores.yaml"))
	var crd bytes.Buffer
	if err != nil || json.Compact(&crd, text) != nil {
		t.Fatalf("want a CRD in JSON, found %.80s, %v", text, err)
	}
	if fields := bytes.Count(text, []byte("A setting of")); fields != s.fields || crd.Len() < s.crdBytes*9/10 || crd.Len() > s.crdBytes*11/10 {
		t.Errorf("want about %+v, found %d fields and %d bytes", s, fields, crd.Len())
	}
}
