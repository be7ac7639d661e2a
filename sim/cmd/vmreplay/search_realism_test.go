package main

import (
	"os"
	"strings"
	"testing"
)

func TestASearchKeepsTheOrderOfTheTimeline(t *testing.T) {
	written := readFile(t, "testdata/cordoned-first.yaml")
	t.Chdir(t.TempDir())
	for name, c := range map[string]struct {
		edits []string
		code  int
	}{
		"as written":     {code: exitOK},
		"at one time":    {[]string{"at: 35s", "at: 5s"}, exitOK},
		"in a chain":     {[]string{"{at: 5s,", "{at: 1s, name: start, mark: true}\n  - {once: start, after: 4s,"}, exitOK},
		"before a when":  {[]string{"at: 35s", `when: "true", after: 35s`}, exitOK},
		"freed by when":  {[]string{"at: 5s", `when: "true", after: 5s`}, exitFailed},
		"saved reversed": {[]string{"until: 1m", "until: 1m\nschedule: [{point: 'user: cordon Node node-a #1', delay: 40s}]"}, exitFailed},
	} {
		t.Run(name, func(t *testing.T) {
			write(t, ".", map[string]string{"cordoned-first.yaml": strings.NewReplacer(c.edits...).Replace(written)})
			expect(t, strings.Fields("run cordoned-first.yaml --variant both --budget 100 --jobs 1"), c.code)
		})
	}
}

// The operator of testdata/retries waits for a Secret, and has no watch that would wake it.
func TestASearchStallsAWatchForMinutes(t *testing.T) {
	shareBuildCache(t)
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/retries")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	expect(t, strings.Fields("explore order.yaml --budget 60 --jobs 1 --bound 7m"), exitOK, "60 schedules, 0 failed")

	givesUp := strings.Replace(readFile(t, "main.go"), "!reconcile(name);", "!reconcile(name) && wait < time.Minute;", 1)
	write(t, ".", map[string]string{"main.go": givesUp})
	expect(t, strings.Fields("explore order.yaml --budget 60 --jobs 1 --first"), exitFailed, "its watch is dead for 2 min")
}
