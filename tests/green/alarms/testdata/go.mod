module example.com/alarms

go 1.19

require (
	example.com/library v0.0.0
	github.com/google/uuid v1.3.0
)

replace example.com/library => ./library
