module quickstart

go 1.19

require causet v0.0.0

replace causet => ../..
