module example.com/stepdown

go 1.19
