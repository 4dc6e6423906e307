// wire.go is a part of package main: a node program keeps a copy beside its own files.
module scrutineer/wire

go 1.19
