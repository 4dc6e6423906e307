module example.org/resp

go 1.19
