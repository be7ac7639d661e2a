package builtin

import (
	"context"
	"errors"

	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"
	policyclient "k8s.io/client-go/kubernetes/typed/policy/v1"
	api "k8s.io/kubernetes/pkg/apis/core"
	"k8s.io/kubernetes/pkg/apis/policy"
	pods "k8s.io/kubernetes/pkg/registry/core/pod/storage"
)

// MayEvict runs Kubernetes' eviction code to check whether the PodDisruptionBudgets allow evicting
// a pod. It returns the budget that the eviction counts against, if any, with its new status.
func MayEvict(decoded runtime.Object, all []policyv1.PodDisruptionBudget) (*policyv1.PodDisruptionBudget, error) {
	pod, asked := decoded.(*api.Pod), &budgets{all: all}
	rest, err := pods.NewStorage(restOptions(singlePodStorage{pod: pod}), nil, nil, asked, nil)
	if err != nil {
		return nil, err
	}
	ctx := request.WithNamespace(context.Background(), pod.Namespace)
	answer, err := rest.Eviction.Create(ctx, pod.Name, &policy.Eviction{ObjectMeta: pod.ObjectMeta}, nil, &metav1.CreateOptions{})
	if errors.Is(err, errEvictionAllowed) {
		return asked.spent, nil
	}
	if err == nil {
		err = apierrors.FromObject(answer)
	}
	return nil, err
}

// errEvictionAllowed aborts the eviction at its first write to the pod, because the remaining steps
// use the wall clock.
var errEvictionAllowed = errors.New("eviction allowed")

type singlePodStorage struct {
	storage.Interface
	pod *api.Pod
}

func (o singlePodStorage) Get(_ context.Context, _ string, _ storage.GetOptions, into runtime.Object) error {
	*into.(*api.Pod) = *o.pod
	return nil
}

func (singlePodStorage) GuaranteedUpdate(context.Context, string, runtime.Object, bool, *storage.Preconditions, storage.UpdateFunc, runtime.Object) error {
	return errEvictionAllowed
}

type budgets struct {
	policyclient.PodDisruptionBudgetInterface
	all   []policyv1.PodDisruptionBudget
	spent *policyv1.PodDisruptionBudget
}

func (b *budgets) PodDisruptionBudgets(string) policyclient.PodDisruptionBudgetInterface { return b }

func (b *budgets) List(context.Context, metav1.ListOptions) (*policyv1.PodDisruptionBudgetList, error) {
	return &policyv1.PodDisruptionBudgetList{Items: b.all}, nil
}

func (b *budgets) UpdateStatus(_ context.Context, spent *policyv1.PodDisruptionBudget, _ metav1.UpdateOptions) (*policyv1.PodDisruptionBudget, error) {
	b.spent = spent
	return spent, nil
}
