module example.com/billing

go 1.19

require example.org/radix v0.0.0

replace example.org/radix => ./resp
