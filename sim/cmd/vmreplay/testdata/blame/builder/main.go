// Command builder creates the house when the plan is open.
package main

import (
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"strings"
	"time"
)

const configMaps = "https://kubernetes.default.svc/api/v1/namespaces/default/configmaps"

type configMap struct {
	Metadata struct{ Name string }
	Data     map[string]string
}

func main() {
	for ; ; time.Sleep(time.Second) {
		answer, err := http.Get(configMaps + "?watch=true")
		if err != nil {
			continue
		}
		for events := json.NewDecoder(answer.Body); ; {
			var event struct{ Object configMap }
			if events.Decode(&event) != nil {
				break
			}
			reconcile(event.Object)
		}
		answer.Body.Close()
	}
}

func send(method, path, contentType, body string) error {
	request, err := http.NewRequest(method, configMaps+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", contentType)
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	answer.Body.Close()
	if answer.StatusCode >= http.StatusInternalServerError {
		return errors.New(answer.Status)
	}
	return nil
}

func reconcile(c configMap) {
	if c.Metadata.Name != "plan" || c.Data["state"] != "open" {
		return
	}
	if err := send(http.MethodPost, "", "application/json", `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"house"}}`); err != nil {
		log.Print("the house is not built: ", err)
		return // the builder's mistake
	}
}
