module sockets

go 1.27.0
