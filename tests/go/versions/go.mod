module versions

go 1.19

require versions/library v0.0.0

replace versions/library => ./library
