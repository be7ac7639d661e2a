// Package fake routes client-go's fake clientsets to an API server, such as the simulated one. Unit
// tests that use k8s.io/client-go/kubernetes/fake, or any generated fake, keep their fixtures and
// get the semantics of a real server. If the rest.Config is that of a simulated run, the
// controller's requests are scheduled and replayed like those of any other client.
//
// The package depends only on client-go: the server is given as a rest.Config.
// Package apiserver has an example, in fake_example_test.go.
//
// # Adapting a test
//
// The clientset gets the behaviour of a real server: resource versions and conflicts, generated names, finalizers, the
// status subresource, field selectors, validation, and watches without a gap after a list. fake_test.go compares each
// case with a plain fake.
//
//   - Create fixtures through the clientset, because objects passed to NewClientset are not served.
//   - Add your reactors after Route, with PrependReactor.
//   - For custom resources, load the CRDs with crd.Load, and add them to apiserver.Builtin() in Options.Resources.
//   - Inside a simulated run, pass sim.RESTConfig(env) as the configuration.
//   - Only the API server runs, so nothing schedules pods or collects garbage.
//   - controller-runtime's fake client cannot be routed. Pass the rest.Config to client.New instead.
package fake
