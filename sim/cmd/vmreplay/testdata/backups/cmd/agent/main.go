// The agent is a controller that the installation does not start.
package main

import (
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"example.com/webapp/names"
)

func uploaded(ticket client.Object) reconcile.Result {
	controllerutil.RemoveFinalizer(ticket, names.TicketFinalizer)
	return reconcile.Result{}
}

func main() { uploaded(names.New("Ticket")) }
