// wire.go is a part of package main: a node program keeps a copy beside its own files. The folders
// serve `scrutineer --go`, which carries their sources.
module scrutineer

go 1.19
