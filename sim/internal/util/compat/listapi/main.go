// Command listapi prints the listing of the exported API of the module in the working
// directory. Its output is the api.txt of a release.
package main

import (
	"fmt"
	"os"

	"github.com/vmreplay/vmreplay/sim/internal/util/compat"
)

func main() {
	api, err := compat.LoadAPI(".")
	if err == nil {
		_, err = fmt.Fprint(os.Stdout, api.Listing())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "listapi:", err)
		os.Exit(1)
	}
}
