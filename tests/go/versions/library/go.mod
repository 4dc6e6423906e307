module versions/library

go 1.19
