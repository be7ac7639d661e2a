// This operator reads everything from controller-runtime's cache, and logs nothing that it misses.
package main

import (
	"context"
	"log"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"example.com/webapp/names"
)

type reconciler struct{ client.Client }

func (r reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	backup := names.New("Backup")
	if err := r.Get(ctx, req.NamespacedName, backup); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	var legacy corev1.Service
	if r.Get(ctx, client.ObjectKey{Namespace: req.Namespace, Name: "legacy"}, &legacy) == nil {
		log.Print("removing the Service of an earlier release")
		err := r.Delete(ctx, &legacy)
		log.Print("removed: ", err)
	}
	before, status := backup.DeepCopy(), map[string]any{}
	ready := r.vault(ctx, status) && r.keys(ctx, backup, status) && r.source(ctx, backup, status) && r.ticket(ctx, backup, status)
	status["ready"] = ready
	backup.Object["status"] = status
	return ctrl.Result{RequeueAfter: 20 * time.Second}, r.Status().Patch(ctx, backup, client.MergeFrom(before))
}

func (r reconciler) vault(ctx context.Context, status map[string]any) bool {
	vault := names.New("Vault")
	if r.Get(ctx, client.ObjectKey{Name: "default"}, vault) != nil {
		return false
	}
	status["region"], _, _ = unstructured.NestedString(vault.Object, "spec", "region")
	return true
}

func (r reconciler) keys(ctx context.Context, backup client.Object, status map[string]any) bool {
	var keys corev1.SecretList
	if r.List(ctx, &keys, client.InNamespace(backup.GetNamespace()), client.MatchingLabels{"role": "key"}) != nil || len(keys.Items) == 0 {
		return false
	}
	status["key"] = keys.Items[0].Name
	return true
}

func (r reconciler) source(ctx context.Context, backup *unstructured.Unstructured, status map[string]any) bool {
	name, _, _ := unstructured.NestedString(backup.Object, "spec", "sourceRef", "name")
	source := names.New("Source")
	if r.Get(ctx, client.ObjectKey{Namespace: backup.GetNamespace(), Name: name}, source) != nil || !isReady(source) {
		return false
	}
	status["source"] = name
	return true
}

func (r reconciler) ticket(ctx context.Context, backup client.Object, status map[string]any) bool {
	ticket := names.New("Ticket")
	if r.Get(ctx, client.ObjectKeyFromObject(backup), ticket) == nil {
		status["ticket"] = ticket.GetName()
		return isReady(ticket)
	}
	ticket.SetNamespace(backup.GetNamespace())
	ticket.SetName(backup.GetName())
	controllerutil.AddFinalizer(ticket, names.TicketFinalizer)
	if err := ctrl.SetControllerReference(backup, ticket, r.Scheme()); err == nil {
		log.Print("created a Ticket: ", r.Create(ctx, ticket))
	}
	return false
}

func isReady(o *unstructured.Unstructured) bool {
	ready, _, _ := unstructured.NestedBool(o.Object, "status", "ready")
	return ready
}

func main() {
	m, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		Metrics: server.Options{BindAddress: "0"},
		Client:  client.Options{Cache: &client.CacheOptions{Unstructured: true}},
	})
	if err == nil {
		err = ctrl.NewControllerManagedBy(m).For(names.New("Backup")).Owns(names.New("Ticket")).Complete(reconciler{m.GetClient()})
	}
	if err == nil {
		err = m.Start(ctrl.SetupSignalHandler())
	}
	if err != nil {
		log.Fatal(err)
	}
}
