// An operator that cleans its work folder and calls a service, both through programs, as operators do with git and helm.
package main

import (
	"net/http"
	"os"
	"os/exec"
	"time"
)

func main() {
	if err := os.WriteFile("work/values", nil, 0o600); err != nil {
		panic(err)
	}
	if err := exec.Command("sh", "-ec", `test -e work/values; rm -r work; ! git ls-remote "http://$(cat address)/repository"`).Run(); err != nil {
		panic(err)
	}
	if _, err := os.Stat("work/notes"); err == nil {
		panic("the folder is still there")
	}
	_, _ = http.Get("https://" + os.Getenv("KUBERNETES_SERVICE_HOST") + "/api/v1/configmaps?watch=true")
	time.Sleep(time.Hour)
}
