package launch

import (
	"strings"
	"testing"
)

func TestOnlyGoCommandsThatStartNoTestAreForwarded(t *testing.T) {
	for command, want := range map[string]bool{
		"go env GOFLAGS": true, "go -C a list ./...": true, "go -C=a version": true, "go tool cover -func c.out": true,
		"go test ./...": false, "go tool task test": false, "go run ./hack/test": false, "go generate": false, "go -C env test": false,
		"go": false, "make env": false,
	} {
		if got := IsOtherGoCommand(strings.Fields(command)); got != want {
			t.Errorf("%s: expected %v, found %v", command, want, got)
		}
	}
}
