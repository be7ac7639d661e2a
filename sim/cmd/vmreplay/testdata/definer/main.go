// The definer creates a CRD for each Blueprint, and a ConfigMap for each object of such a kind.
package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"
)

const server = "https://kubernetes.default.svc"

type object struct {
	Metadata struct{ Name string }
	Spec     struct{ Defines struct{ Kind string } }
}

func main() {
	done := map[string]bool{}
	create := func(path, body string) {
		if done[body] {
			return
		}
		if resp, err := http.Post(server+path, "application/json", strings.NewReader(body)); err == nil {
			done[body] = resp.StatusCode == http.StatusCreated || resp.StatusCode == http.StatusConflict
			resp.Body.Close()
		}
	}
	for ; ; time.Sleep(4 * time.Second) {
		for _, b := range list("definer.example/v1/blueprints") {
			kind := b.Spec.Defines.Kind
			plural := strings.ToLower(kind) + "s"
			create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", fmt.Sprintf(`{"metadata":{"name":"%s.made.example"},"spec":{"group":"made.example","scope":"Namespaced",
"names":{"kind":%q,"plural":%[1]q},"versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object"}}}]}}`, plural, kind))
			for _, o := range list("made.example/v1/" + plural) {
				create("/api/v1/namespaces/default/configmaps", fmt.Sprintf(`{"metadata":{"name":%q}}`, o.Metadata.Name))
			}
		}
	}
}

func list(path string) []object {
	resp, err := http.Get(server + "/apis/" + path)
	if err != nil {
		return nil
	}
	defer resp.Body.Close()
	var all struct{ Items []object }
	_ = json.NewDecoder(resp.Body).Decode(&all) // the next poll retries
	return all.Items
}
