module example.com/lease

go 1.19

require example.org/resp v0.0.0

replace example.org/resp => ./resp
