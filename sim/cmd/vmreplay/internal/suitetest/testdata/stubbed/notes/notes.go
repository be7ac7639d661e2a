// Package notes links the patched packages into the operator, the binding and the suite.
package notes

import (
	_ "database/sql"

	_ "k8s.io/client-go/util/workqueue"
	_ "sigs.k8s.io/json"
)

// Name returns the name of a ConfigMap.
func Name() string {
	return "first"
}
