module builder.example

go 1.25
