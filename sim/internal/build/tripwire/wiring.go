package tripwire

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// PackageName is the name and the folder of the package that a program with wires imports. It sorts before the copy of
// lockstep, which the same files import, so it does not change the order in which the program's packages are initialized.
const PackageName = "vmreplay_changed"

// Variable names the file in which a process records its wires. Without the variable, wires do nothing.
const Variable = "VMREPLAY_TRIPWIRES"

// PackageSource is the code of that package. The file has a byte for each wire, and a last one that confirms the mapping.
// Trip neither blocks nor allocates, so it cannot change a run. The package avoids Getenv, which the simulation records.
const PackageSource = `package ` + PackageName + `

import "syscall"

var tripped []byte

func init() {
	const prefix = "` + Variable + `="
	for _, variable := range syscall.Environ() {
		if len(variable) > len(prefix) && variable[:len(prefix)] == prefix {
			tripped = mapFile(variable[len(prefix):])
		}
	}
	Trip(len(tripped) - 1)
}

func mapFile(path string) []byte {
	file, err := syscall.Open(path, syscall.O_RDWR, 0)
	if err != nil {
		return nil
	}
	defer syscall.Close(file)
	size, _ := syscall.Seek(file, 0, 2)
	mapped, _ := syscall.Mmap(file, 0, int(size), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	return mapped
}

//go:norace
func Trip(wire int) {
	if tripped != nil {
		tripped[wire] = 1
	}
}
`

// A Wiring lists the wires of one binary. The number of a wire is its index.
type Wiring []Wire

// WiringFor returns the wires of a program that is compared with several other versions.
func WiringFor(contrasts []Contrast) (all Wiring) {
	for _, c := range contrasts {
		all = append(all, c.Wires...)
	}
	slices.SortFunc(all, func(a, b Wire) int { return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Offset, b.Offset)) })
	return slices.Compact(all)
}

// Statements returns the code to insert into a file, by offset.
func (w Wiring) Statements(path string) map[int]string {
	statements := map[int]string{}
	for number, wire := range w {
		if wire.Path == path {
			statements[wire.Offset] = fmt.Sprintf(" %s.Trip(%d);", PackageName, number)
		}
	}
	return statements
}

// Record calls run with a value for Variable, and returns the wires that the processes with this value have tripped.
func (w Wiring) Record(run func(path string)) (tripped []Wire, _ error) {
	file, err := os.CreateTemp("", "vmreplay-tripwires-")
	if err != nil {
		return nil, err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	flags := make([]byte, len(w)+1)
	if _, err := file.Write(flags); err != nil {
		return nil, err
	}
	run(userfile.Absolute(file.Name()))
	if _, err := file.ReadAt(flags, 0); err != nil {
		return nil, err
	}
	if flags[len(w)] == 0 {
		return nil, errors.New("no process has recorded its wires")
	}
	for number, wire := range w {
		if flags[number] != 0 {
			tripped = append(tripped, wire)
		}
	}
	return tripped, nil
}
