package main

import _ "example.com/gears/pkg/controllers"

func main() {}
