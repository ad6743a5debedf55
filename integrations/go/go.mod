module causet

go 1.19
