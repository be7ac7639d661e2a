// An operator that creates the ConfigMap "ready" for a Widget, unless it runs with -fast.
package main

import (
	"encoding/json"
	"flag"
	"net/http"
	"os"
	"strings"
	"time"
)

func main() {
	isFast := flag.Bool("fast", false, "has a bug")
	flag.Parse()
	api := "https://" + os.Getenv("KUBERNETES_SERVICE_HOST")
	for ; ; time.Sleep(time.Second) {
		watch, err := http.Get(api + "/apis/shop.example/v1/widgets?watch=true")
		if err != nil {
			continue
		}
		for events := json.NewDecoder(watch.Body); events.Decode(new(any)) == nil && watch.StatusCode == 200; {
			if *isFast {
				continue
			}
			body := strings.NewReader(`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"ready"}}`)
			if reply, err := http.Post(api+"/api/v1/namespaces/default/configmaps", "application/json", body); err == nil {
				reply.Body.Close()
			}
		}
		watch.Body.Close()
	}
}
