module events

go 1.19

require library v0.0.0

replace library => ./library
