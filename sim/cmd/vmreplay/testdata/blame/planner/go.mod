module planner.example

go 1.25

require client.example v0.0.0

replace client.example => ../client
