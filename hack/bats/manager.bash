# The flags and files of fixtures/examples/manager, a controller on controller-runtime.

manager=(--tree "$checkout/fixtures/examples/manager" --package ./annotate)
binding=$checkout/fixtures/examples/bindings/nodenote_test.go.txt
series="$checkout/fixtures/examples/manager/patches/*.diff"
scenarios=$checkout/fixtures/examples/manager/scenarios
