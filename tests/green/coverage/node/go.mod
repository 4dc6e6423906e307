module a.test/node

go 1.19
