module newer

go 1.22
