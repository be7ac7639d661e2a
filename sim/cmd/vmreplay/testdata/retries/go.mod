module retries.example

go 1.25
