package diff

import (
	"bytes"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// checkPackFitsBase refuses a scenario that the pack writes differently for the base. The base
// would fail for lack of its own objects, and that failure would prove any change.
func checkPackFitsBase(sc operator.ProfileScenario, base *discover.Operator) error {
	for _, ofBase := range base.ProfileScenarios() {
		if ofBase.Name == sc.Name && !bytes.Equal(ofBase.Text, sc.Text) {
			return fmt.Errorf("expected the same scenario %s for both revisions, found that the pack for %s gives the base another cluster: "+
				"name a closer base, or use \"vmreplay run %[1]s\" in each revision", sc.Name, base.Profile.Product)
		}
	}
	return nil
}
