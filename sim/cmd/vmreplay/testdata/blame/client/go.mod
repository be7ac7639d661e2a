module client.example

go 1.25
