module halves

go 1.19
