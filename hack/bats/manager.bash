# The flags and files of fixtures/manager, a controller on controller-runtime.

manager=(--tree "$checkout/fixtures/manager" --package ./annotate)
binding=$checkout/fixtures/bindings/nodenote_test.go.txt
series="$checkout/fixtures/manager/patches/*.diff"
scenarios=$checkout/fixtures/manager/scenarios
