// Command planner opens the plan when an order arrives, and closes the plan when the house exists.
package main

import (
	"log"
	"net/http"
	"time"

	"client.example"
)

func main() { client.Watch(reconcile) }

func reconcile(c client.ConfigMap) {
	switch c.Metadata.Name {
	case "order":
		if err := setState("open"); err != nil {
			log.Print("the plan is not opened: ", err)
			return // the planner's mistake
		}
	case "house":
		for setState("closed") != nil {
			time.Sleep(time.Second)
		}
	}
}

func setState(state string) error {
	return client.Send(http.MethodPatch, "/plan", "application/merge-patch+json", `{"data":{"state":"`+state+`"}}`)
}
