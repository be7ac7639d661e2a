package scenariofiles

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// HashOfOuterInputs returns a hash of what the runs of a scenario take from outside its file: the objects of its fixtures, its
// CRDs, and the variables of the shell. Two shards that differ in those have not searched the same scenario.
func HashOfOuterInputs(s *run.LoadedScenario) []byte {
	hash := sha256.New()
	for _, o := range s.Given.Objects {
		_ = json.NewEncoder(hash).Encode(o.Content) // it was decoded from a file
	}
	for _, root := range s.Simulator().CRDs() {
		_ = userfile.WalkDir(root, func(path string, _ fs.DirEntry, _ error) error { // loading has reported what cannot be read
			if text, _ := os.ReadFile(path); bytes.Contains(text, []byte("CustomResourceDefinition")) { // a folder may have reports too
				hash.Write(text)
			}
			return nil
		})
	}
	fmt.Fprintf(hash, "%q", mask.ListedValues())
	return hash.Sum(nil)
}
