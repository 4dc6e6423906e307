module example.com/escapes

go 1.19

require example.org/driver v0.0.0

replace example.org/driver => ./driver
