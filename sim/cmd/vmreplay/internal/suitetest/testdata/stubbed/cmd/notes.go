package main

import "operator.example/notes"

var _ = notes.Name()
