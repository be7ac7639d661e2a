// Package tempdir shares the temporary folder with its job.
package tempdir

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func inTempDir(name string) string { return filepath.Join(os.TempDir(), name) }

func TestOther(t *testing.T) {}

func TestChart(t *testing.T) {
	chart, err := os.ReadFile(inTempDir("chart.tgz"))
	if err != nil {
		t.Skip("run make chart first")
	}
	if string(chart) != "sound" {
		t.Fatal("the chart is broken")
	}
}

func TestLeavesADump(t *testing.T) {
	dump, err := os.CreateTemp("", "cluster-dump-*.yaml")
	check(t, err)
	defer dump.Close()
	_, err = dump.WriteString("items: []")
	check(t, err)
	t.Fatal("the state of the cluster is in", dump.Name())
}

func TestLeavesEmptyFiles(t *testing.T) {
	_, err := os.MkdirTemp("", "left")
	check(t, err)
	file, err := os.CreateTemp("", "left")
	check(t, err)
	check(t, file.Close())
	t.Log("draws", rand.Text())
}

func TestDrawsAName(t *testing.T) { check(t, os.Mkdir(inTempDir(rand.Text()), 0o700)) }

func TestRemovesItsPassword(t *testing.T) {
	check(t, os.MkdirAll(inTempDir("fixed/inner"), 0o700))
	defer os.RemoveAll(inTempDir("fixed"))
	password := rand.Text()
	t.Log("draws", password)
	check(t, os.WriteFile(inTempDir("fixed/inner/password"), []byte(password), 0o600))
	if own := t.TempDir(); !strings.HasPrefix(own, os.TempDir()) {
		t.Errorf("%s is not in %s", own, os.TempDir())
	}
}

func TestLeavesAPassword(t *testing.T) {
	staged, err := os.MkdirTemp("", "staged")
	check(t, err)
	check(t, os.WriteFile(staged+"/password", []byte(rand.Text()), 0o600))
	check(t, os.Rename(staged, inTempDir("login")))
}

func TestCrashesWithAPassword(t *testing.T) {
	check(t, os.WriteFile(t.TempDir()+"/password", []byte(rand.Text()), 0o600))
	os.Exit(1)
}
