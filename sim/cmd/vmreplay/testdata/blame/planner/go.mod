module planner.example

go 1.25
