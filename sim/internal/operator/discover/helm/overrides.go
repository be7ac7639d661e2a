package helm

import (
	"encoding/json"
	"fmt"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/common/util"
	"helm.sh/helm/v4/pkg/strvals"
)

// overrides returns a copy of the user's values, with the types that Helm reads from a file. The value named set, if
// any, is true in it unless the user has set that value.
func overrides(user map[string]any, set string) (values map[string]any, _ error) {
	text, err := json.Marshal(user)
	if err == nil {
		values, err = common.ReadValues(text)
	}
	if err != nil {
		return nil, fmt.Errorf("the chart values: %w", err)
	}
	if set == "" {
		return values, nil
	}
	switched, err := strvals.Parse(set + "=true")
	return util.MergeTables(values, switched), err
}
