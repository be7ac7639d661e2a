module operator.example

go 1.25
