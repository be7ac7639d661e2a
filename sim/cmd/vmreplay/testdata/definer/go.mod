module definer.example

go 1.26
