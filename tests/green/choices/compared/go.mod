module compared

go 1.19
