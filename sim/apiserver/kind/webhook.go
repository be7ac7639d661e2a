package kind

import (
	"fmt"

	registration "k8s.io/api/admissionregistration/v1"
	"k8s.io/utils/ptr"
)

// A Webhook is whom the server calls.
type Webhook struct {
	Name string // or that of the CustomResourceDefinition whose objects it converts
	URL  string
	// Authorities are the certificates, as PEM, of those by whom its own must be signed.
	Authorities string
}

// WebhookOf gives the webhook at a URL, or behind a Service.
func WebhookOf(name string, at registration.WebhookClientConfig) Webhook {
	w := Webhook{Name: name, Authorities: string(at.CABundle)}
	switch of := at.Service; {
	case at.URL != nil:
		w.URL = *at.URL
	case of != nil:
		w.URL = fmt.Sprintf("https://%s.%s.svc:%d%s", of.Name, of.Namespace, ptr.Deref(of.Port, 443), ptr.Deref(of.Path, ""))
	}
	return w
}
