module simulated

go 1.19
