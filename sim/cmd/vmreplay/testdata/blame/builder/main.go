// Command builder creates the house when the plan is open.
package main

import (
	"log"
	"net/http"

	"client.example"
)

func main() { client.Watch(reconcile) }

func reconcile(c client.ConfigMap) {
	if c.Metadata.Name != "plan" || c.Data["state"] != "open" {
		return
	}
	if err := client.Send(http.MethodPost, "", "application/json", `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"house"}}`); err != nil {
		log.Print("the house is not built: ", err)
		return // the builder's mistake
	}
}
