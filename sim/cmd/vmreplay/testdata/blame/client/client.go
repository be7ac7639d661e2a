// Package client reads and writes the ConfigMaps of the default namespace.
package client

import (
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"time"
)

const configMaps = "https://kubernetes.default.svc/api/v1/namespaces/default/configmaps"

// A ConfigMap holds the fields that the programs read.
type ConfigMap struct {
	Metadata struct{ Name string }
	Data     map[string]string
}

// Watch calls reconcile for each event, and never returns.
func Watch(reconcile func(ConfigMap)) {
	for ; ; time.Sleep(time.Second) {
		answer, err := http.Get(configMaps + "?watch=true")
		if err != nil {
			continue
		}
		for events := json.NewDecoder(answer.Body); ; {
			var event struct{ Object ConfigMap }
			if events.Decode(&event) != nil {
				break
			}
			reconcile(event.Object)
		}
		answer.Body.Close()
	}
}

// Send makes a request, and fails if the server does.
func Send(method, path, contentType, body string) error {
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
