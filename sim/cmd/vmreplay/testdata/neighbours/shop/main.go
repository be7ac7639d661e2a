// Command shop answers HTTP requests with the color that is for sale.
package main

import (
	"io"
	"log"
	"net/http"
)

func main() {
	http.HandleFunc("/color", func(w http.ResponseWriter, r *http.Request) {
		answer, err := http.Get("https://kubernetes.default.svc/api/v1/namespaces/default/configmaps/for-" + r.URL.Query().Get("who"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer answer.Body.Close()
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(answer.StatusCode)
		io.Copy(w, answer.Body)
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
