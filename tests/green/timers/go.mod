module timed

go 1.19
