package kind

import (
	"fmt"

	registration "k8s.io/api/admissionregistration/v1"
	"k8s.io/utils/ptr"
)

// A Webhook is the target of an admission or conversion call.
type Webhook struct {
	Name string // for a conversion webhook, the name of the CRD
	URL  string
	// Authorities is the PEM CA bundle that verifies the webhook's serving certificate.
	Authorities string
}

// WebhookOf returns the Webhook for a client config, which holds a URL or a Service.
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
