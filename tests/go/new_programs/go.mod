module new_programs

go 1.23
