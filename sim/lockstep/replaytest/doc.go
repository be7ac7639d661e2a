// Package replaytest searches for schedules that break your controllers, from your own go test.
// A schedule is an order of events, with faults such as late watch events and failed requests.
// The controllers run unchanged, against a simulated cluster and in virtual time:
//
//	func TestWidgets(t *testing.T) {
//		replaytest.Run(t, "testdata", 200, func(ctx context.Context, env *replaytest.Env) error {
//			skip := true // one process performs many runs, which reuse the controller names
//			mgr, err := ctrl.NewManager(&rest.Config{Transport: env.Transport()}, ctrl.Options{
//				Scheme:     scheme,
//				Metrics:    server.Options{BindAddress: "0"}, // real sockets do not work in virtual time
//				Controller: config.Controller{SkipNameValidation: &skip},
//			})
//			if err != nil {
//				return err
//			}
//			if err := (&WidgetReconciler{mgr.GetClient()}).SetupWithManager(mgr); err != nil {
//				return err
//			}
//			return mgr.Start(ctx)
//		})
//	}
//
// In a Ginkgo suite, use Spec as the body of an It.
//
// The directory contains scenarios. Each describes the initial objects, a timeline and the checks.
// This is a complete one, testdata/widget-created.yaml:
//
//	apiVersion: vmreplay/v1alpha1
//	kind: Scenario
//	metadata: {name: widget-created}
//	given: {crds: [../config/crd]}
//	controllers: [{name: widgets, type: tree}]
//	timeline:
//	  - at: 1s
//	    apply: {apiVersion: operator.example/v1, kind: Widget, metadata: {name: one, namespace: default}, spec: {size: 1}}
//	expect:
//	  - {name: no-more-than-needed, atMost: [{count: 1, kind: ConfigMap, under: Widget}]}
//	  - {name: converges, settles: 1m}
//
// The simulated cluster runs in a separate vmreplay process. The binary is the one that the
// environment variable VMREPLAY names, else the one on the PATH. Without either, the go command
// builds the version that matches this package. That uses the network, prints a notice, and
// times out after 20 minutes, or after VMREPLAY_INSTALL_TIMEOUT.
//
// vmreplay rebuilds the test with a patched Go runtime that takes all randomness from a seed,
// so runs are deterministic. The first build takes minutes.
//
// On Windows the package compiles, and Run and Spec fail the test, which can skip itself before it
// calls them.
//
// vmreplay starts the test binary again for each controller process. TestMain, and any code
// before Run, should therefore be quick. The test does not see what a controller writes to
// variables, and go test -cover does not count the controllers' code.
package replaytest
