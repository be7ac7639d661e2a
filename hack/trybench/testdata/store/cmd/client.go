package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"
)

type object = map[string]any

// get returns the value at a path in an object, or nil.
func get(value any, path ...string) any {
	for _, name := range path {
		o, _ := value.(object)
		value = o[name]
	}
	return value
}

var errNotFound = errors.New("not found")

func url(path string) string { return "https://" + os.Getenv("KUBERNETES_SERVICE_HOST") + path }

func read(path string) (object, error) { return request(http.MethodGet, path, "", nil) }

func patch(path string, body object) error {
	_, err := request(http.MethodPatch, path, "application/merge-patch+json", body)
	return err
}

func apply(path string, body object) (object, error) {
	return request(http.MethodPatch, path+"?fieldManager=store&force=true", "application/apply-patch+yaml", body)
}

func request(method, path, contentType string, body object) (response object, _ error) {
	req, err := http.NewRequest(method, url(path), bytes.NewReader(encode(body)))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", contentType)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	switch {
	case resp.StatusCode == http.StatusNotFound:
		return nil, errNotFound
	case resp.StatusCode >= 300:
		return nil, fmt.Errorf("%s %s: %s", method, path, resp.Status)
	}
	err = json.NewDecoder(resp.Body).Decode(&response)
	return response, err
}

func encode(value any) []byte {
	text, _ := json.Marshal(value) // all values are those of JSON
	return text
}

// follow watches a collection forever. A watch without a resourceVersion begins with the existing objects.
func follow(path string, changed func(object)) {
	for ; ; time.Sleep(time.Second) {
		resp, err := http.Get(url(path + "?watch=true"))
		if err != nil {
			log.Print(err)
			continue
		}
		for events := json.NewDecoder(resp.Body); ; {
			var event struct{ Object object }
			if events.Decode(&event) != nil {
				break
			}
			changed(event.Object)
		}
		resp.Body.Close()
	}
}
