module voter

go 1.19
