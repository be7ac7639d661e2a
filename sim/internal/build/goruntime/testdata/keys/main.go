// Keys prints the order of maps whose keys point outside the heap. It imports little, because each
// build mode compiles the imports again.
package main

import "reflect"

var globals [30]int

// escaped moves a map to the heap. Outside a bubble, a map on the stack has a random hash seed.
var escaped any

type named struct {
	p    *int
	name string
}

func main() {
	show("global", func(i int) *int { return &globals[i] })
	show("global in an interface", func(i int) any { return &globals[i] })
	show("global and string", func(i int) named { return named{&globals[i], "x"} })
	show("nil and integer", func(i int) any {
		return struct {
			p *int
			i int
		}{nil, i}
	})
	types := []any{false, "", 0, int8(0), int16(0), int32(0), int64(0), uint(0), uint8(0), uint16(0), uint32(0), uint64(0), 0.0, named{}, &named{}}
	show("type", func(i int) reflect.Type { return reflect.TypeOf(types[i%len(types)]) })
}

func show[K comparable](name string, key func(int) K) {
	m := map[K]int{}
	escaped = m
	for i := range globals {
		m[key(i)] = i
	}
	print(name, ":")
	for _, i := range m {
		if m[key(i)] != i {
			panic(name + ": a key is lost")
		}
		print(" ", i)
	}
	println()
}
