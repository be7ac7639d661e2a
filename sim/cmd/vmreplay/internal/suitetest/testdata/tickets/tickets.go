// Package tickets has a sound controller, which the tests of vmreplay test --base change. A ticket is a ConfigMap. The controller
// gives it a Secret, marks it as issued once its cache has that Secret, and releases it when it is deleted.
package tickets

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
)

type Reconciler struct{ client.Client }

func Setup(m ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(m).
		For(&corev1.ConfigMap{}).
		Watches(&corev1.Secret{}, &handler.EnqueueRequestForObject{}).
		Complete(Reconciler{m.GetClient()})
}

func (r Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	var ticket corev1.ConfigMap
	if err := r.Get(ctx, request.NamespacedName, &ticket); err != nil || ticket.Namespace != "default" {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if ticket.DeletionTimestamp != nil {
		ticket.Finalizers = nil
		return ctrl.Result{}, r.Update(ctx, &ticket)
	}
	return ctrl.Result{}, r.issue(ctx, &ticket)
}

func (r Reconciler) issue(ctx context.Context, ticket *corev1.ConfigMap) error {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ticket.Namespace, Name: ticket.Name}}
	if err := r.Create(ctx, secret); err != nil && isTransient(err) {
		return err
	}
	time.Sleep(10 * time.Millisecond) // stands for slow work, after which the cache usually has the Secret
	if err := r.Get(ctx, client.ObjectKeyFromObject(ticket), secret); err != nil {
		return client.IgnoreNotFound(err)
	}
	ticket.Data = map[string]string{"state": "issued"}
	return r.Update(ctx, ticket)
}

func isTransient(err error) bool { return !apierrors.IsAlreadyExists(err) }
