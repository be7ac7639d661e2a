package plainrun

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// fileName includes the current module, because two checkouts of one repository have the same traces.
func fileName(trace string) string {
	module := sha256.Sum256([]byte(source.ModuleOf(userfile.Absolute("."))))
	return fmt.Sprintf("%s-%x.json", trace, module[:4])
}

// Remember puts the command into the cache. It leaves out the variables, which may hold credentials.
func (c *TracedCommand) Remember() error {
	stored := TracedCommand{Trace: c.Trace, Overview: c.Overview}
	for _, s := range c.Suites {
		kept := *s
		kept.Binary = ""
		kept.Env = nil
		stored.Suites = append(stored.Suites, &kept)
	}
	text, err := json.Marshal(stored)
	if err != nil {
		return err
	}
	return diskcache.SaveTestRun(fileName(c.Trace), text)
}

// Traces returns the traces that the cache has.
func Traces() (all []string) {
	for _, path := range diskcache.TestRuns("") {
		trace, _, _ := strings.Cut(filepath.Base(path), "-")
		all = append(all, trace)
	}
	return all
}

// Find returns the command whose trace an argument is, preferably one of this module. It returns nil and no error if the
// cache has none.
func Find(arg string) (*TracedCommand, error) {
	if !scenariofiles.NamesFinding(arg) { // a trace has the form of an ID
		return nil, nil
	}
	paths := diskcache.TestRuns(arg + "-")
	if len(paths) == 0 {
		return nil, nil
	}
	own := slices.IndexFunc(paths, func(path string) bool { return filepath.Base(path) == fileName(arg) })
	path := paths[max(own, 0)]
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	c := new(TracedCommand)
	err = json.Unmarshal(mask.Restore(path, text), c)
	isIncomplete := c.Trace != arg || slices.Contains(c.Suites, nil)
	if err == nil && isIncomplete {
		err = errors.New("its fields are incomplete")
	}
	if err != nil {
		return nil, fmt.Errorf("%s: expected the record of trace %s, found a damaged file (%w): run vmreplay test again", path, arg, err)
	}
	for _, s := range c.Suites {
		s.Args = s.Args.WithoutMasked()
	}
	return c, nil
}
