package global

import "example.com/library/names"

var ID = names.Random()
